# The module apt would need python3-apt on the hosts, and is no faster than these commands.
- ansible.builtin.command: apt-get -q update
- ansible.builtin.command: apt-get -qy --with-new-pkgs upgrade
  environment: { DEBIAN_FRONTEND: noninteractive }
- ansible.builtin.stat: { path: /run/reboot-required }
  register: marker
- ansible.builtin.reboot: { reboot_command: systemctl reboot }
  when: marker.stat.exists
