#!/usr/bin/python3
"""Stands in for mongosh, which conda-forge's server lacks: sends the createRole and createUser of --eval as the administrator."""

import json
import os
import re
import subprocess
import sys

host = sys.argv[1].split("/")[0]
code = re.sub(r"process\.env\.(\w+)", lambda name: json.dumps(os.environ[name[1]]), sys.argv[sys.argv.index("--eval") + 1])
for statement in code.replace("\n", " ").split("; "):
    kind, argument = re.fullmatch(r"db\.create(Role|User)\((.*)\)", statement).groups()
    fields = json.loads(argument)
    subprocess.run(["lab-mongo", host, json.dumps({f"create{kind}": fields.pop(kind.lower())} | fields)], check=True)
