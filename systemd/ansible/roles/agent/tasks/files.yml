# Existing folders keep their owner and mode.
- name: Make the folders of scripts and password files
  ansible.builtin.file:
    path: "{{ item }}"
    state: directory
    mode: u+rwx
  loop: "{{ (muster_scripts | list + muster_password_files | list) | map('dirname') | unique | list }}"

- name: Install the scripts of tasks
  ansible.builtin.copy:
    src: "{{ item.value }}"
    dest: "{{ item.key }}"
    owner: root
    group: root
    mode: "0755"
  loop: "{{ muster_scripts | dict2items }}"

# The loop has only the paths, so that no password is in a result.
- name: Install the password files
  ansible.builtin.copy:
    content: "{{ muster_password_files[item] }}\n"
    dest: "{{ item }}"
    owner: root
    group: root
    mode: "0600"
  loop: "{{ muster_password_files | list }}"
  diff: false
  no_log: true
