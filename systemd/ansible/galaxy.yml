namespace: muster
name: muster
version: 0.7.0
readme: README.md
authors: [Muster maintainers]
description: Installs, joins and upgrades the agents and controllers of Muster
license: [Apache-2.0]
tags: [database, linux, infrastructure]
repository: https://muster.invalid
