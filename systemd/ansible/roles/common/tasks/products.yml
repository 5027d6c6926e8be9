- name: Check the definitions before any host gets them
  delegate_to: "{{ muster_controller }}"
  run_once: true
  check_mode: false
  block:
    - name: Make a temporary folder
      ansible.builtin.tempfile:
        state: directory
      register: muster_staged
      changed_when: false

    - name: Copy the products into it
      ansible.builtin.copy:
        src: "{{ item | regex_replace('/+$', '') }}"
        dest: "{{ muster_staged.path }}/"
        mode: "0644"
        directory_mode: "0755"
      loop: "{{ muster_products }}"
      changed_when: false

    - name: Run muster check
      ansible.builtin.command:
        argv: [muster, check, "{{ muster_staged.path }}/{{ item | regex_replace('/+$', '') | basename }}/product.yaml"]
        # Before the first installation nothing can check them.
        removes: /usr/bin/muster
      loop: "{{ muster_products }}"
      changed_when: false
  always:
    - name: Remove the temporary folder
      ansible.builtin.file:
        path: "{{ muster_staged.path }}"
        state: absent
      when: muster_staged.path is defined
      changed_when: false

# The whole folder: a definition may name scripts beside it.
- name: Copy the definitions
  ansible.builtin.copy:
    src: "{{ item | regex_replace('/+$', '') }}"
    dest: /etc/muster/products.d/
    mode: "0644"
    directory_mode: "0755"
  loop: "{{ muster_products }}"
