# The module reboot waits up to 12 s between its attempts to connect. This loop notices the boot within 0.2 s.
- name: Reboot if the updates ask for it
  delegate_to: localhost
  ansible.builtin.raw: |
    ssh {{ inventory_hostname }} 'systemctl reboot'
    timeout 600 sh -c 'until ssh -o ConnectTimeout=2 {{ inventory_hostname }} {{ step }} has_booted; do sleep 0.2; done'
  when: "'needs a reboot' in installed.stdout"
