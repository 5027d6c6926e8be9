drained_file: "{{ [playbook_dir, muster_tasks] | path_join }}"
drained_host: "{{ muster_host | default(muster_agent_config.host) | default(drained_nodename.stdout) }}"
drained_job: "{{ muster_job | default('ansible-' ~ (muster_tasks | basename | splitext | first | regex_replace('[^A-Za-z0-9]+', '-'))[:50]) }}"
drained_arguments:
  - "{{ drained_host }}"
  - --job={{ drained_job }}
  - --reason={{ muster_reason | default(ansible_play_name) }}
  - --output=json
drained_command: "{{ ['muster', 'host', drained_verb] + drained_arguments + (muster_drain_flags | default([]) if drained_verb == 'drain' else []) }}"
