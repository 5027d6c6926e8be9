# What the agent's own code runs, for `muster docs reference/PRODUCT`. test/docs/commands/commands.test.ts writes it.
tools:
  - "trap : HUP; trap exit TERM"
  - id -G -- {name}
  - getent group -- {Group} {others} {SupplementaryGroups}
  - cat -- {file}
  - /bin/sh -c 'dd if="$1" iflag=skip_bytes,count_bytes skip="$2" count="$3" bs=64K status=none | base64 -w 0' sh {file} {offset} {length}
  - find -L {file} -mindepth 0 -maxdepth 0 -printf '%y/%s/%m/%u/%T@/%f\0'
  - find -L {file} -mindepth 1 -maxdepth 1 -printf '%y/%s/%m/%u/%T@/%f\0'
  - mktemp -d -t muster-check.XXXXXXXX
  - find -L {paths} -maxdepth 0 -printf '\0%p/%y/%m/%U/%G/' , -readable -printf r , -writable -printf w , -executable -printf x , -type f -size -{outputBytes}c -exec sha256sum {} + -o -printf /%D/%i/%s/%C@
  - find -L {paths} -maxdepth 0 -printf '\0%p/%y/%m/%U/%G/' , -readable -printf r , -writable -printf w , -executable -printf x , -printf /%D/%i/%s/%C@
  - find -L {paths} -maxdepth 0 -printf '\0%p/%y/%m/%U/%G/' , -readable -printf r , -writable -printf w , -executable -printf x
  - |-
    /bin/sh -c 'for program; do
      [ "$(head -c 4 -- "$program")" = "$(printf '\''\177ELF'\'')" ] || exit 1
      listed=$(LD_DEBUG=libs ldd "$program" 2>&1) || case $listed in *"not a dynamic executable"*) ;; *) exit 1 ;; esac
      printf '\''%s\n'\'' "$listed"
    done' sh {programs}
  - find -P {names} -maxdepth 0 -printf '%p\0%C@\0%l\0%y\0'
  - realpath -mz -- {settings} {installed} {steps}
  - stat -f -c %T {settings} {installed}
  - find -L {values} -maxdepth 0 -printf '%p\0%C@\0%l\0%y\0'
  - rm -rf -- {temporary}
needs:
  - |-
    /bin/sh -c 'export LC_ALL=C
    [ -z "$1" ] || find "$1/." -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '\''.*'\'' -printf yes -quit 2>&1
    shift; printf '\''\0'\''
    for path; do [ -d "$path/." ] && printf d; [ -w "$path" ] && printf w; printf '\''\0'\''; done
    exec realpath -mz -- "$@"' survey {data} {values}
  - realpath -mz -- {paths}
  - grep -RIsHZE -D skip '^[^#]*\b(mkdir|install|mount|RuntimeDirectory|ListenStream|name="directory)\b' /etc/systemd/system /etc/rc.local /etc/rc.d/rc.local /etc/crontab /etc/cron.d /var/spool/cron /usr/local/bin /usr/local/sbin /var/lib/cloud/scripts/per-boot /var/lib/pacemaker/cib/cib.xml {programs}
  - blkid -c /dev/null -o value -s {tag} {device}
  - env LC_ALL=C findmnt --verify --mountpoint {target}
  - zfs get -H -o value canmount,mountpoint {name}
  - |-
    /bin/sh -c 'export LC_ALL=C; faults= doubts= uid=
    fault() { faults="$faults$*
    "; }
    doubt() { doubts="$doubts$*
    "; }
    runs() { [ -f "$1" ] && [ -x "$1" ] || fault "program missing or not executable: $1"; }
    reads() { [ -r "$1" ] || { fault "missing, or not readable by $(id -un): $1"; false; }; }
    writes() {
      at=$1; [ -e "$at" ] || at=$(dirname -- "$at")
      [ -e "$at" ] || { fault "missing, or out of reach for $(id -un): $1"; return; }
      case "$(realpath -- "$at")/" in
        /usr/* | /etc/* | /boot/*) findmnt -n -o FS-OPTIONS -T "$at" | tail -n 1 | grep -qw ^ro && fault "read-only file system: $1" ;;
        *) [ -w "$at" ] || { fault "missing, read-only or not writable by $(id -un): $1"; return; } ;;
      esac
      [ -d "$at" ] || [ -f "$at" ] || return
      room=$(stat -f -c '\''%a %f %S %b %d %c'\'' -- "$at" 2>&1) || { doubt "$room"; return; }
      set -- "$1" $room
      [ -n "$uid" ] || uid=$(id -u)
      if [ "$uid" = 0 ]; then free=$(($3 * $4 / 1048576)); else free=$(($2 * $4 / 1048576)); fi
      [ "$5" = 0 ] || [ "$free" -ge 16 ] || fault "only $free MB free for $1"
      [ "$7" = 0 ] || [ "$6" -ge 16 ] || fault "only $6 inodes free for $1"
    }
    certificates() {
      reads "$1" || return
      command -v openssl >/dev/null || { doubt "no openssl to read the expiry of $1"; return; }
      end=$(openssl x509 -noout -enddate -checkend 0 -in "$1" 2>/dev/null) && return
      end=$(printf '\''%s\n'\'' "$end" | sed -n '\''s/^notAfter=//p'\'')
      if [ -n "$end" ]; then fault "certificate expired on $end: $1"; else doubt "openssl finds no certificate in $1"; fi
    }
    while [ $# -gt 0 ]; do "$1" "$2"; shift 2; done
    [ -z "$faults" ] || { printf %s "$faults"; exit 1; }
    [ -z "$doubts" ] || { printf %s "$doubts"; exit 75; }' needs {need} {path}
errors:
  - /usr/bin/journalctl --unit={unit} --since=@{sinceMs} --reverse --lines=1000 --output=cat --all --quiet --no-pager
confirmedBy supervisorctl:
  - POST /RPC2 <methodCall><methodName>supervisor.getAPIVersion</methodName><params></params></methodCall>
  - POST /RPC2 <methodCall><methodName>supervisor.getAllProcessInfo</methodName><params></params></methodCall>
confirmedBy patronictl:
  - GET /health
  - GET /cluster
inspect atscale/hosts: []
inspect etcd/data:
  - /usr/bin/find -L /proc/{pid}/fd -maxdepth 1 -samefile {file} -print -quit
  - /usr/bin/find -L /proc/{pid}/fd -maxdepth 1 -samefile {data}/member/snap/db -print -quit
inspect etcd/founding: []
inspect etcd/paths: []
inspect etcd/peer-address:
  - /usr/bin/getent ahosts -- {name}
inspect etcd/validate:
  - "{program} --version {safe}"
inspect galera/find:
  - "{program} --no-defaults --version"
  - "{program} {selectors} --print-defaults --version {kept}"
inspect galera/next-start:
  - "{program} {selectors} --print-defaults --version {kept}"
  - /bin/sh -c 'mkdir -- "$2" && cp -- "$1"/plugin.* "$2"' sh {data}/mysql {copy}/mysql
  - "{program} {selectors} --help --verbose {kept} --datadir={copy}"
  - "{program} {selectors} --help --verbose {kept} --datadir={copy} --plugin-load-add={file}"
  - realpath -m -z -- {configured} {known}
  - /bin/sh -c 'for name; do if command -v "$name" >/dev/null; then echo "$name"; fi; done' sh {needed}
  - tee {folder}/keys.cnf < {input}
  - "{program} --defaults-file={folder}/keys.cnf --datadir={folder} --bootstrap --skip-innodb --default-storage-engine=MyISAM --aria-pagecache-buffer-size=1M --key-buffer-size=64K --plugin-load-add=file_key_management --file-key-management=FORCE"
inspect galera/validate:
  - "{program} {selectors} --print-defaults --version {kept}"
  - /bin/sh -c 'mkdir -- "$2" && cp -- "$1"/plugin.* "$2"' sh {data}/mysql {copy}/mysql
  - "{program} {selectors} --help --verbose {kept} --datadir={copy}"
  - "{program} {selectors} --help --verbose {kept} --datadir={copy} --plugin-load-add={file}"
inspect haproxy/obstacles:
  - show info;show servers state;show stat -1 4 -1;set server
  - show cli sockets
inspect haproxy/settings: []
inspect haproxy/state:
  - show info;show servers state;show stat -1 4 -1;set server
  - show cli sockets
inspect mongodb/find: []
inspect mongodb/rejoin:
  - "{program} --outputConfig {args}"
  - /usr/bin/getent ahosts -- {name}
  - /usr/bin/find -L /proc/{pid}/fd -maxdepth 1 -samefile {dbPath}/mongod.lock -print -quit
  - "{program} --version"
inspect mongodb/settings:
  - "{program} --outputConfig {args}"
  - realpath -m -z -- {configured} {known}
inspect mongodb/sharding: []
inspect mongodb/validate:
  - "{program} --outputConfig {args}"
  - /usr/bin/getent ahosts -- {name}
inspect mysql/find:
  - "{program} --no-defaults --version"
  - "{program} {selectors} --print-defaults --version {kept}"
inspect mysql/next-start:
  - "{program} {selectors} --print-defaults --version {kept}"
  - "{program} {selectors} --verbose --help {kept} --plugin-load-add=group_replication.so"
  - realpath -m -z -- {configured} {known}
inspect mysql/validate:
  - "{program} {selectors} --print-defaults --version {kept}"
  - "{program} {selectors} --validate-config {kept} --plugin-load-add={name}"
inspect patroni/archiver:
  - |-
    /bin/sh -c 'cd "/proc/$1/cwd/pg_wal/archive_status" || exit
    echo "$(find . -name '\''*.ready'\'' | wc -l)/$(find . -name '\''*.ready'\'' -printf '\''%T@\n'\'' | sort -n | head -n 1)/$(find . -name '\''*.done'\'' -printf '\''%C@\n'\'' | sort -n | tail -n 1)"' sh {pid}
  - /bin/sh -c 'cd /proc && grep -lsx "PPid:[[:space:]]*$1" [0-9]*/status' sh {pid}
inspect patroni/find:
  - realpath -m -- /proc/{pid}/cwd
  - "{python} -B - {program} {file} < load_configuration.py"
  - find -L {file} -maxdepth 1 -newerct @{startedAt}
  - GET /liveness HTTP/1.0
  - realpath -m -- {path}
  - test -f {path} -a -x {path}
inspect patroni/paths:
  - "{python} -B - {program} {file} < load_configuration.py"
  - realpath -m -z -- {configured} {known}
  - test -f {path} -a -x {path}
  - "{program} --version"
  - dd of={settingsFile} status=none < {input}
  - "{program} -D {data} --config-file={settingsFile} -C unix_socket_directories"
  - "{program} -D {data} --config-file={settingsFile} -C {name}"
  - realpath -m -- {data}/pg_tblspc/{name}
  - realpath -m -- {path}
  - test -f {file} -a -r {file}
  - find -L {file} '!' -cnewer {data}/postmaster.opts
inspect pgbouncer/settings: []
inspect rabbitmq/find:
  - /bin/sh -c 'set -a; . "$1" >/dev/null 2>&1; exec /usr/bin/env -0' sh {file}
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
  - hostname -f
inspect redis/configured:
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
  - realpath -m -z -- {configured} {known}
inspect redis/disk:
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
  - id -G
  - find -H {file} {dirname} -maxdepth 0 '!' '(' -writable -o -user {user} -perm -200 -o -perm -002 -o -gid {group} -perm -020 ')'
  - hostname -I
  - /bin/sh -c 'cd -P -- "$1" && pwd && stat -f -c %T . && test -w .' sh {folder}
inspect redis/find:
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
inspect redis/log:
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
inspect redis/noted:
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
inspect redis/validate:
  - /bin/sh -c 'IFS=; for file in $1; do [ ! -e "$file" ] || printf '\''%s\0'\'' "$file"; done' sh {pattern}
  - id -G
  - find -H {config} -maxdepth 0 '!' '(' -writable -o -user {user} -perm -200 -o -perm -002 -o -gid {group} -perm -020 ')'
  - "{program} {config} {--sentinel|--port} end-of-check - < {input}"
call galera bootstrap:
  - "{newCluster} {unit}"
  - systemctl daemon-reload
  - systemctl start -- {id}
call haproxy undrain:
  - show info;show servers state;show stat -1 4 -1;set server
  - show cli sockets
  - set server {id} state ready
call haproxy route:
  - show info;show servers state;show stat -1 4 -1;set server
  - show cli sockets
  - set server {id} health down
  - set server {id} health up
call haproxy drain:
  - show info;show servers state;show stat -1 4 -1;set server
  - show cli sockets
  - set server {id} state drain
  - show table
  - clear table {backend} data.server_id eq {number}
call pgbouncer state:
  - SHOW CONFIG
  - SHOW DATABASES
  - RECONNECT "{name}"
  - SHOW POOLS
call pgbouncer pause:
  - SHOW SERVERS
  - systemctl stop muster-resume-{id}.timer muster-resume-{id}.service
  - systemd-run --quiet --collect --unit=muster-resume-{id} --uid={user} --on-active={seconds} --timer-property=AccuracySec=100ms --timer-property=RemainAfterElapse=no {paths} call pgbouncer {user} {sockets} {port} expire {names}
  - PAUSE "{name}"
  - SHOW POOLS
  - RESUME "{name}"
  - systemctl stop muster-resume-{id}.timer
call pgbouncer resume:
  - RESUME "{name}"
  - systemctl stop muster-resume-{id}.timer
call pgbouncer expire:
  - RESUME "{name}"
call pgbouncer route:
  - SHOW CONFIG
  - /bin/cp --attributes-only --preserve=all /proc/self/fd/3 /proc/self/fd/4
  - RELOAD
  - RESUME "{name}"
  - SHOW DATABASES
  - RECONNECT "{name}"
call pgbouncer obstacles:
  - SHOW CONFIG
  - SHOW DATABASES
  - RECONNECT "{name}"
  - "{program} {folder}/check.ini"
