- name: Apply the files from a temporary folder
  check_mode: false
  block:
    - name: Make a temporary folder
      ansible.builtin.tempfile:
        state: directory
      register: controller_staged
      changed_when: false

    # Each entry gets a folder of its own, because two of them may have the same name.
    - name: Copy the cluster files into it
      ansible.builtin.copy:
        src: "{{ item | regex_replace('/+$', '') }}{{ '/' if item is directory else '' }}"
        dest: "{{ controller_staged.path }}/{{ controller_index }}/"
        mode: "0600"
        directory_mode: "0700"
      loop: "{{ muster_clusters }}"
      loop_control:
        index_var: controller_index
      changed_when: false

    # The controller may need some seconds to lead, or to read a new definition. Before the first installation a dry run can check nothing.
    - name: Store the cluster files
      ansible.builtin.command:
        argv: "{{ ['muster', 'apply', '-o', 'json'] + controller_dry_run + ['-f'] + controller_folders }}"
        removes: /usr/bin/muster
      vars:
        controller_folders: "{{ [controller_staged.path] | product(range(muster_clusters | length)) | map('join', '/') | list }}"
        controller_dry_run: "{{ ['--dry-run'] if ansible_check_mode else [] }}"
      register: controller_applied
      until: controller_applied is success
      retries: 5
      delay: 3
      changed_when: >-
        not controller_applied.stdout.startswith('{')
        or (controller_applied.stdout | from_json).applied | selectattr('changed') | list | length > 0
  always:
    - name: Remove the temporary folder
      ansible.builtin.file:
        path: "{{ controller_staged.path }}"
        state: absent
      when: controller_staged.path is defined
      changed_when: false
