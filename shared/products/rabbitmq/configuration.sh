#!/bin/sh
# Evaluates Erlang code with the installed release and the unit's environment. Arguments: rabbitmqctl, two parts of the code, the unit's command.
# rabbitmqctl only finds Erlang and the libraries: the code halts the VM before the tool begins, so no port is opened and no node is asked.
ctl=$1 code="$2
$3" server=
shift 3
for word; do
  # shellcheck disable=SC2163 # The word is NAME=VALUE, as after env.
  case $word in *" "*rabbitmq-server) ;; [A-Z]*=*) export "$word" ;; */rabbitmq-server | rabbitmq-server) server=$word ;; esac
done
[ -n "$server" ] || { echo "its unit runs $1, which does not show what variables rabbitmq-server gets" >&2; exit 75; }
export CHECK="$code" CHECK_TOOL="$ctl" CHECK_PATH="$PATH" ERL_CRASH_DUMP_SECONDS=0 ERL_AFLAGS="+S 1:1 +SDio 1 +sbwt none +sbwtdcpu none +sbwtdio none -eval
  '{ok, Tokens, _} = erl_scan:string(os:getenv(\"CHECK\")), {ok, Code} = erl_parse:parse_exprs(Tokens), erl_eval:exprs(Code, [])'"
said=$("$ctl" --version </dev/null)
status=$?
case $said in
  *checked) printf '%s\n' "$said" | grep -E '^(reads|writes|certificates) /|^(missing|named|blank|muster-input) '; exit "$status" ;;
  *) echo "$ctl did not run the check" >&2; exit 75 ;;
esac
