- name: Check the play
  ansible.builtin.assert:
    that: drained_check.holds | bool
    fail_msg: "{{ drained_check.remedy }}"
    quiet: true
  loop_control:
    loop_var: drained_check
    label: "{{ drained_check.name }}"
  loop:
    - name: task file
      holds: "{{ drained_file is file }}"
      remedy: "{{ drained_file }} does not exist. Correct muster_tasks."
    - name: controller
      holds: "{{ muster_controller | length > 0 }}"
      remedy: Set muster_controller, or add the group muster_controllers to the inventory.
    - name: one host at a time
      holds: "{{ ansible_play_batch | length == 1 or muster_parallel | default(false) | bool }}"
      remedy: >-
        Set serial: 1 on the play. Otherwise Ansible waits for all drains before it runs your tasks, while Muster waits for the first host's return.

- name: Read the host name
  ansible.builtin.command: uname -n
  register: drained_nodename
  check_mode: false
  changed_when: false

- name: Drain
  ansible.builtin.import_tasks: request.yml
  vars:
    drained_verb: drain

- name: Work on the drained host
  block:
    - name: Run your tasks
      ansible.builtin.include_tasks: "{{ drained_file }}"

    # A handler that reboots must not run after the return.
    - name: Run their handlers
      ansible.builtin.meta: flush_handlers
  rescue:
    - name: Return after the failure
      ansible.builtin.include_tasks: request.yml
      vars:
        drained_verb: return
      when: muster_return_on_failure | default(false) | bool

    - name: Fail the host
      ansible.builtin.fail:
        msg: >-
          Your tasks failed on {{ drained_host }}.
          {{ 'Nothing was drained in check mode.' if drained_answer is skipped
             else 'It was returned.' if muster_return_on_failure | default(false) | bool
             else 'It stays drained. Run the play again, or: muster host return ' ~ drained_host ~ ' --job ' ~ drained_job }}

- name: Return
  ansible.builtin.import_tasks: request.yml
  vars:
    drained_verb: return
