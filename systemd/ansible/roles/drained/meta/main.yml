galaxy_info:
  author: Muster maintainers
  description: Runs your tasks on a host that Muster has drained
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: [muster.muster.common]
