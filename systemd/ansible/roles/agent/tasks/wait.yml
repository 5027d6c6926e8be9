- name: Ask which version is installed
  ansible.builtin.command: muster-agent --version
  register: agent_installed
  changed_when: false

- name: See that the agent is back
  when: not ansible_check_mode
  vars:
    agent_name: "{{ agent_config.host | default(ansible_facts.nodename) }}"
  block:
    - name: Wait until the controller hears the agent in this version
      ansible.builtin.command: muster hosts -o json
      delegate_to: "{{ muster_controller }}"
      register: agent_hosts
      until: >-
        agent_hosts is success and (agent_hosts.stdout | from_json).hosts | selectattr('host', 'eq', agent_name)
        | selectattr('state', 'eq', 'PRESENT') | selectattr('version', 'eq', agent_installed.stdout) | list | length > 0
      retries: "{{ muster_upgrade_within | int // 2 }}"
      delay: 2
      changed_when: false
  rescue:
    - name: Stop the upgrade
      ansible.builtin.fail:
        msg: >-
          {{ agent_name }} does not come back with version {{ agent_installed.stdout }}, so no further host is upgraded.
          What is wrong: systemctl status muster-agent there.
