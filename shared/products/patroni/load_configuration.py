"""Loads a member's configuration with Patroni's own code, and prints it as JSON. For Python 3.6 and Patroni 2.0 or newer.

Arguments: Patroni's script, and its file or folder (may be empty).
`patroni --validate-config` cannot replace this: it reports the ports of the running member, rejects settings that a start
accepts, and exits with 0 in some versions. The output holds passwords, so the agent publishes only named keys of it.
"""
import contextlib
import glob
import inspect
import json
import logging
import os
import pkgutil
import shutil
import site
import subprocess
import sys

SECTIONS = ["scope", "namespace", "name", "restapi", "ctl", "log", "postgresql", "citus"]


def name_server(postgresql):
    name = (postgresql.get("bin_name") or {}).get("postgres", "postgres")
    return os.path.join(postgresql.get("bin_dir") or "", name)


def filter_parameters(postgresql):
    """Patroni leaves out of postgresql.conf what it finds unknown or invalid for the version of the data."""
    from patroni.postgresql.validator import transform_postgresql_parameter_value as transform

    with open(os.path.join(postgresql["data_dir"], "PG_VERSION")) as file:
        version = int(file.read()) * 10000
    known = []
    if len(inspect.signature(transform).parameters) > 3:
        listed = subprocess.check_output([name_server(postgresql), "--describe-config"])
        known = [{line.split("\t")[0].lower() for line in listed.decode("utf8", "replace").splitlines()}]
    given = postgresql["parameters"].items()
    kept = [(name, transform(version, name.lower(), value, *known)) for name, value in given if value is not None]
    return {name: str(value) for name, value in kept if value is not None}


def list_installed(package):
    """The code that was loaded, and every place where other code would have been found first."""
    modules = [getattr(module, "__dict__", {}) for name, module in list(sys.modules.items()) if name != "__main__"]
    paths = [module.get(key) for module in modules for key in ("__file__", "__cached__")]
    paths += sys.path + list(sys.path_importer_cache)
    for folder in site.getsitepackages() + [site.getusersitepackages()]:
        paths += [folder] + glob.glob(os.path.join(glob.escape(folder), "*.pth"))
    paths += [os.path.join(os.path.dirname(sys.executable), name) for name in ("pyvenv.cfg", "../pyvenv.cfg")]
    # Later versions keep the valid parameters in YAML files, to which a site may add its own.
    for folder, _, names in os.walk(os.path.join(package, "postgresql", "available_parameters")):
        paths += [folder] + [os.path.join(folder, name) for name in names]
    with open("/proc/self/maps") as maps:
        paths += [line[line.index("/") : -1] for line in maps if "/" in line]
    return [path for path in paths if path]


def list_inputs(script, path, postgresql, package):
    """In the form of ValidatorInputs."""
    settings = [os.path.join(postgresql["data_dir"], name) for name in ("patroni.dynamic.json", "PG_VERSION")]
    if path:
        settings += [path] + glob.glob(os.path.join(glob.escape(path), "*.y*ml"))
        settings += glob.glob(os.path.join(glob.escape(path), ".*.y*ml"))
    server = name_server(postgresql)
    sought = [os.path.join(folder, server) for folder in os.get_exec_path()]
    return {
        "programs": [sys.executable, shutil.which(server) or server],
        "settings": settings,
        "installed": sorted(set([script] + sought + list_installed(package))),
    }


def describe_error(step, error):
    return {"step": step, "type": type(error).__name__, "text": str(error)}


def load_configuration(script, path):
    # A checkout of Patroni has the package beside the script.
    sys.path[:] = [os.path.dirname(os.path.realpath(script))] + [folder for folder in sys.path if folder]
    logging.disable(logging.CRITICAL)
    try:
        import patroni.dcs
        from patroni.config import Config
    except ImportError as error:
        return {"error": describe_error("import", error)}
    try:
        config = Config(path)
    except Exception as error:
        return {"error": describe_error("load", error)}
    stores = [name for _, name, _ in pkgutil.iter_modules(patroni.dcs.__path__) if name in config]
    loaded = {"settings": {name: config.get(name) for name in SECTIONS + stores}, "stores": stores}
    try:
        loaded["parameters"] = filter_parameters(config["postgresql"])
    except Exception as error:
        loaded["error"] = describe_error("parameters", error)
    else:
        # Without its inputs the result is only not reused.
        with contextlib.suppress(Exception):
            loaded["inputs"] = list_inputs(script, path, config["postgresql"], patroni.__path__[0])
    return loaded


print(json.dumps(load_configuration(*sys.argv[1:]), default=str, skipkeys=True))
