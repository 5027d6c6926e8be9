#!/bin/sh
# Loads what the unit's next start would load, with Patroni's own code and PostgreSQL's. Prints its fault and the paths that it names,
# or the settings by which the agent reaches it.
# Arguments: paths, and the unit. For the settings none, but SERVER_unit and SERVER_pid.
# Not patroni --validate-config: it reports the ports of the running member, rejects settings that a start accepts, and exits 0 in some versions.
# shellcheck disable=SC2086 # Lists of words, split on purpose.
set -f
doubt() { echo "$*" >&2; exit 75; }
mode=${1:-find}
SHOWN=$(systemctl show -p MainPID,ExecStart,Environment,EnvironmentFiles,WorkingDirectory -- "${2:-$SERVER_unit}") || exit 75
value() { printf '%s\n' "$SHOWN" | sed -n "s/^$1=//p"; }
PID=${SERVER_pid:-$(value MainPID)}
export SHOWN PID

words=$(value ExecStart | sed -n '1s/^{ path=\([^ ]*\) ; argv\[\]=[^ ]*\([^;]*\) ; .*/\1\2/p')
origin=unit
# Only the running process shows what a wrapper or a variable comes to.
if ! printf '%s\n' "$words" | grep -qE '^(/[^ $]*/python[0-9.]* )?/[^ $]*/patroni([.]py)?( [^ $]+)?$'; then
  words=$(tr '\0' ' ' 2>/dev/null <"/proc/$PID/cmdline")
  origin=process
fi
set -- $words
case $1 in
  *python*) python=$1; shift; while [ "${1#-}" != "$1" ]; do shift; done ;;
  *) python=$(head -c 200 "$1" 2>/dev/null | sed -n '1s/^#! *//p') ;;
esac
case "$python ${1##*/}" in *python*\ patroni | *python*\ patroni.py) ;; *) doubt "the unit does not show how it runs Patroni" ;; esac
cd / || exit 75

exec $python -B - "$mode" "$origin" "$@" <<'END'
import inspect, json, logging, os, pkgutil, re, shlex, shutil, socket, ssl, subprocess, sys, tempfile
from urllib.parse import urlsplit

mode, origin, program, config_path = (sys.argv[1:] + [""])[:4]
shown = [line.partition("=")[::2] for line in os.environ.pop("SHOWN").splitlines()]
unit = dict(shown)
pid = os.environ.pop("PID")
paths = {"reads": [], "writes": [], "certificates": [], "hba": []}


class Fault(Exception):
    pass


def read(path):
    with open(path, errors="replace") as file:
        return file.read()


def load_environment():
    pairs = shlex.split(unit.get("Environment", ""))
    files = [value.rpartition(" (")[0] for key, value in shown if key == "EnvironmentFiles"]
    try:
        for path in filter(os.path.exists, files):
            lines = re.findall(r"(?m)^\s*(\w+)\s*=\s*(.*?)\s*$", read(path))
            pairs += [key + "=" + re.sub(r"""^(["'])(.*)\1$""", r"\2", value) for key, value in lines]
    except PermissionError:
        pairs = None
    if pairs is None or origin == "process":
        pairs = read("/proc/%s/environ" % pid).split("\0")
    os.environ["PATH"] = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
    os.environ.update(pair.split("=", 1) for pair in pairs if re.match(r"(PATRONI_\w+|PATH|PYTHONPATH|LD_LIBRARY_PATH)=", pair))
    sys.path[:0] = [os.path.dirname(os.path.realpath(program))] + os.environ.get("PYTHONPATH", "").split(":")
    folder = unit.get("WorkingDirectory", "").lstrip("!-")
    os.chdir(os.path.expanduser(folder or "/") if origin == "unit" else "/proc/%s/cwd" % pid)
    return [name for name in os.environ if name.startswith("PATRONI_")]


def load_patroni():
    logging.disable(logging.CRITICAL)
    try:
        from patroni.config import Config
    except ImportError as error:
        # The loader's path applies only to a new process.
        raise error if "LD_LIBRARY_PATH" in os.environ else Fault("Patroni cannot be loaded: %s" % error)
    if config_path and not os.path.exists(config_path) and not {"PATRONI_SCOPE", "PATRONI_CONFIGURATION"} & set(os.environ):
        raise Fault("missing, or out of reach: " + config_path)
    try:
        config = Config(config_path)
    except Exception as error:
        # A password that begins with * or ! would be quoted as an alias or a tag.
        said = re.sub(r"\b(alias|tag|handle) '.*'", r"\1", " ".join(str(error).split()))
        raise Fault("%s in %s: %s" % (type(error).__name__, config_path, said))
    for name in ("scope", "restapi.listen", "postgresql.listen", "postgresql.data_dir"):
        section, _, key = name.rpartition(".")
        if key not in (config.get(section) or {} if section else config):
            raise Fault("%s lacks %s" % (config_path, name))
    if not list_stores(config):
        raise Fault("%s has no section for Patroni's store" % config_path)
    return config


def list_stores(config):
    import patroni.dcs
    return [config[name] for _, name, _ in pkgutil.iter_modules(patroni.dcs.__path__) if name in config]


def note_pair(certificate, key, password=""):
    paths["certificates"].append(certificate)
    paths["reads"].append(key)
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(certificate, key or None, lambda: str(password or ""))
    except OSError as error:
        if getattr(error, "reason", "") == "KEY_VALUES_MISMATCH":
            raise Fault("%s is not the key of %s" % (key, certificate))


def examine_patroni(config):
    rest = config["restapi"]
    if rest.get("certfile"):
        note_pair(rest["certfile"], rest.get("keyfile"), rest.get("keyfile_password"))
        paths["reads"].append(rest.get("cafile"))
    # Patroni takes the first store that it has a module for.
    stores = list_stores(config)
    if len(stores) == 1 and "https" in str(stores[0]):
        paths["reads"] += [stores[0].get("cacert"), stores[0].get("key")]
        paths["certificates"].append(stores[0].get("cert"))
    if (config.get("log") or {}).get("dir"):
        paths["writes"].append(os.path.join(config["log"]["dir"], "patroni.log"))


def run(*words):
    return subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, encoding="utf8", errors="replace")


def format_settings(own, folder, server, version):
    """As Patroni writes postgresql.conf at each start: it leaves out what it finds unknown or invalid."""
    from patroni.postgresql.validator import transform_postgresql_parameter_value as transform
    stem = os.path.join(folder, own.get("config_base_name", "postgresql"))
    base = os.path.join(folder, own.get("custom_conf") or stem + (".base.conf" if os.path.exists(stem + ".base.conf") else ".conf"))
    known = []
    if len(inspect.signature(transform).parameters) > 3:
        known = [{line.split("\t")[0].lower() for line in run(server, "--describe-config").stdout.splitlines()}]
    settings = [("include", base)]
    settings += [(name, transform(version, name.lower(), value, *known)) for name, value in own["parameters"].items() if value is not None]
    return "".join("%s = '%s'\n" % (name, re.sub(r"(['\\])", r"\1\1", str(value))) for name, value in settings if value is not None)


def find_libraries(ask, server, data):
    names = [name.strip().strip('"') for name in ask("shared_preload_libraries").split(",") if name.strip()]
    if not names:
        return
    home = os.path.dirname(os.path.dirname(os.path.realpath(server)))
    folders = [os.path.join(home, one) for one in ("lib/postgresql", "lib64/pgsql", "lib64/postgresql", "lib", "lib64")]
    own = [folder for folder in folders if os.path.exists(folder + "/plpgsql.so")]
    if not own:
        raise LookupError("PostgreSQL's libraries were not found in " + home)
    for name in names:
        places = [name] if "/" in name else [folder + "/" + name for folder in ask("dynamic_library_path").split(":")]
        files = [os.path.join(data, place.replace("$libdir", own[0])) + end for place in places for end in ("", ".so")]
        if not any(os.path.isfile(file) and os.access(file, os.R_OK) for file in files):
            raise Fault("shared_preload_libraries names %s, but there is no %s" % (name, files[1]))


def examine_postgres(own, scratch):
    data = os.path.abspath(own["data_dir"])
    folder = os.path.abspath(own.get("config_dir") or data)
    names = [os.path.join(own.get("bin_dir") or "", (own.get("bin_name") or {}).get(name, name)) for name in ("postgres", "pg_ctl")]
    for name in names:
        if not shutil.which(name):
            raise Fault("program missing or not executable: " + name)
    server = shutil.which(names[0])
    # Patroni creates an empty member's folder, and copies the leader.
    if not os.path.exists(data + "/PG_VERSION"):
        paths["writes"] += filter(os.path.exists, [data])
        return
    paths["writes"] += [data, data + "/pg_wal"]
    major = read(data + "/PG_VERSION").strip()
    found = re.search(r"\) (\d+)", run(server, "--version").stdout)
    if found and found.group(1) != major:
        raise Fault("%s is PostgreSQL %s, but %s is of %s" % (server, found.group(1), data, major))
    scratch.write(format_settings(own, folder, server, int(major) * 10000))
    scratch.flush()

    def ask(name):
        """With -C the server reads its files and exits, before it takes a lock or opens a port."""
        ended = run(server, "-D", data, "--config-file=" + scratch.name, "-C", name)
        if ended.returncode < 0:
            raise LookupError(server + " was killed")
        if ended.returncode > 0:
            said = [re.sub(r"^.*?\b(LOG|FATAL): +", "", line) for line in ended.stderr.replace(scratch.name, "postgresql.conf").splitlines()]
            raise Fault("; ".join(said[:3]))
        return ended.stdout.strip()

    def locate(name):
        return ask(name) and os.path.join(data, ask(name))

    find_libraries(ask, server, data)
    if ask("logging_collector") == "on":
        paths["writes"].append(locate("log_directory"))
    if ask("ssl") == "on":
        key = locate("ssl_key_file")
        note_pair(locate("ssl_cert_file"), key)
        paths["reads"] += [locate("ssl_ca_file"), locate("ssl_crl_file")]
        if os.path.exists(key) and os.stat(key).st_mode & (0o037 if os.stat(key).st_uid == 0 else 0o077):
            raise Fault("PostgreSQL refuses a key that others may access: " + key)
    # Patroni replaces the file if it has rules of its own.
    hba = os.path.join(folder, "pg_hba.conf")
    rules = own.get("pg_hba")
    if not rules or os.path.exists(hba) and rules == [line for line in read(hba).splitlines() if line and line[0] != "#"]:
        paths["hba"].append(os.path.join(folder, own["parameters"].get("hba_file") or hba))


def list_store_servers(config):
    """As HOST:PORT, without the login that a URL may have."""
    for name, port in dict(etcd=2379, etcd3=2379, consul=8500, zookeeper=2181).items():
        store = config.get(name) or {}
        named = store.get("proxy") or store.get("url") or store.get("hosts") or store.get("host") or []
        for one in named.split(",") if isinstance(named, str) else named:
            url = urlsplit(("" if "://" in one else "//") + one.strip())
            yield ("[%s]:%s" if ":" in url.hostname else "%s:%s") % (url.hostname, url.port or store.get("port") or port)


def find_scheme(rest, files):
    """A file that changed after Patroni started may not be loaded yet."""
    import psutil
    try:
        if any(os.stat(file).st_ctime > psutil.Process(int(pid)).create_time() for file in files if pid != "0"):
            host, port = split_listen(rest["listen"], 8008)
            with socket.create_connection((host, port), 2) as api:
                api.sendall(b"GET /liveness HTTP/1.0\r\n\r\n")
                return "http" if api.recv(4096).startswith(b"HTTP/") else "https"
    except ConnectionResetError:
        return "https"
    except (OSError, psutil.Error):
        pass
    return "https" if rest.get("certfile") else "http"


def split_listen(listen, default):
    """The host at which Patroni itself would connect, and the port."""
    hosts, port = re.match(r"(.*?)(?::(\d+))?$", str(listen).strip()).groups()
    hosts = [host.strip("[] ") for host in hosts.split(",")]
    return "localhost" if {"", "*", "::", "0.0.0.0", "127.0.0.1", "localhost"} & set(hosts) else hosts[0], int(port or default)


def list_names(certificate):
    try:
        decoded = ssl._ssl._test_decode_cert(certificate)
    except Exception:
        return []
    names = [name for kind, name in decoded.get("subjectAltName", ()) if kind in ("DNS", "IP Address")]
    return [name.strip().replace("*", "any") for name in names or [name for (key, name), *_ in decoded["subject"] if key == "commonName"]]


def find_settings(config, variables):
    own, rest, ctl = config["postgresql"], config["restapi"], config.get("ctl") or {}
    parameters = own.get("parameters") or {}
    absolute = lambda path: path and os.path.abspath(path)
    file = absolute(config_path) if os.path.exists(config_path) else ""
    parts = [os.path.join(file, name) for name in sorted(os.listdir(file))[:32]] if os.path.isdir(file) else []
    data = os.path.abspath(own["data_dir"])
    server = shutil.which((own.get("bin_name") or {}).get("postgres", "postgres"))
    programs = absolute(own.get("bin_dir")) or server and os.path.dirname(os.path.realpath(server))
    folder = str(parameters.get("unix_socket_directories") or "").split(",")[0].strip()
    host, port = split_listen(own["listen"], 5432)
    collects = str(parameters.get("logging_collector")).lower() in ("on", "true")
    client = ctl if ctl.get("certfile") else rest
    return {
        "config": file or os.devnull,
        **{"config%d" % at: part for at, part in enumerate(parts)},
        "script": absolute(program),
        "scope": config["scope"],
        "name": config.get("name"),
        "variables": ",".join(sorted(variables)),
        "stores": ",".join(list_store_servers(config)) or "-",
        "kind": next((name for name in ("citus", "raft", "kubernetes") if config.get(name)), ""),
        "restPort": split_listen(rest["listen"], 8008)[1],
        "scheme": find_scheme(rest, filter(None, [file] + parts)),
        "ca": absolute(ctl.get("cacert") or rest.get("cafile") or rest.get("certfile")),
        "names": ",".join(list_names(rest.get("certfile"))[:20]),
        **({"certificate": absolute(client.get("certfile")), "key": absolute(client.get("keyfile"))} if rest.get("verify_client") == "required" else {}),
        "data": data,
        "realData": os.path.realpath(data),
        "programs": programs,
        "realPrograms": programs and os.path.realpath(programs),
        "port": port,
        "socket": folder and os.path.abspath(os.path.join(data, folder)),
        "logs": collects and os.path.abspath(os.path.join(data, parameters.get("log_directory") or "log")),
        "superuser": (own["authentication"].get("superuser") or {}).get("username"),
        "superuserHost": "" if own.get("use_unix_socket") else host,
    }


fault = ""
try:
    variables = load_environment()
    config = load_patroni()
    if mode == "find":
        for name, value in find_settings(config, variables).items():
            print("%s=%s" % (name, str(value or "").replace("\n", " ")))
        sys.exit()
    examine_patroni(config)
    with tempfile.NamedTemporaryFile("w", encoding="utf8", suffix=".conf") as scratch:
        examine_postgres(config["postgresql"], scratch)
except Fault as found:
    fault = str(found)
    if mode != "paths":
        sys.exit(fault)
except Exception as error:
    # The text of an error may quote a setting, such as a URL with a password.
    print("%s: %s" % (type(error).__name__, "in Patroni's configuration" if mode == "find" and not isinstance(error, OSError) else error), file=sys.stderr)
    sys.exit(75)
if mode == "paths":
    named = {need: "\n".join(os.path.abspath(path) for path in found if path) for need, found in paths.items()}
    print(json.dumps(dict(named, fault=fault)))
END
