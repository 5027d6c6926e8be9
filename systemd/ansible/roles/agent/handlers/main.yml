# Commands that run go on, and so do databases.
- name: Restart the agent
  ansible.builtin.systemd:
    name: muster-agent
    state: restarted
  when: agent_started is not changed
  listen: Muster's packages changed

- name: Reload the agent
  ansible.builtin.systemd:
    name: muster-agent
    state: reloaded
  when: agent_started is not changed
