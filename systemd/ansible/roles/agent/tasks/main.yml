- name: Install the agent
  ansible.builtin.include_role:
    name: muster.muster.common
    tasks_from: packages
  vars:
    common_packages: [muster-agent, muster-runtime]

- name: Install the files that the configuration names
  ansible.builtin.import_tasks: files.yml

- name: Check the configuration, which a dry run would not do
  ansible.builtin.command:
    cmd: muster-agent --check --config /dev/stdin --as /etc/muster/agent.yaml
    stdin: "{{ lookup('ansible.builtin.template', 'agent.yaml.j2') }}"
    removes: /usr/bin/muster-agent
  changed_when: false
  check_mode: false
  when: ansible_check_mode and muster_agent_config is defined

- name: Configure the agent
  ansible.builtin.template:
    src: agent.yaml.j2
    dest: /etc/muster/agent.yaml
    mode: "0644"
    validate: muster-agent --check --config %s --as /etc/muster/agent.yaml
  when: muster_agent_config is defined
  notify: Reload the agent

- name: Set whether the agent only observes
  ansible.builtin.lineinfile:
    path: /etc/muster/agent.yaml
    regexp: "^observeOnly:"
    line: "observeOnly: {{ muster_observe_only | bool | to_json }}"
    create: true
    mode: "0644"
    validate: muster-agent --check --config %s --as /etc/muster/agent.yaml
  when: muster_observe_only is defined and muster_agent_config is not defined
  notify: Reload the agent

# A dry run on a host without the package knows no unit: it would be started all the same.
- name: Start the agent, now and at every boot
  ansible.builtin.systemd:
    name: muster-agent
    state: started
    enabled: true
  register: agent_started
  changed_when: agent_started is changed or agent_started is failed
  failed_when: agent_started is failed and not ansible_check_mode
