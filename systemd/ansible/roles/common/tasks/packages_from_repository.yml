# Also in a dry run, which could not find the packages otherwise.
- name: Renew apt's lists
  ansible.builtin.apt:
    update_cache: true
  when: ansible_facts.pkg_mgr == 'apt'
  changed_when: false
  check_mode: false

- name: Install from the host's repositories
  ansible.builtin.apt:
    name: "{{ common_together | map('regex_replace', '$', '=' ~ muster_version if muster_version else '') | list }}"
    state: "{{ 'latest' if muster_upgrade | bool and not muster_version else 'present' }}"
    allow_downgrade: true
  when: ansible_facts.pkg_mgr == 'apt'
  notify: Muster's packages changed

- name: Install from the host's repositories, as rpm
  ansible.builtin.package:
    name: "{{ common_together | map('regex_replace', '$', '-' ~ muster_version if muster_version else '') | list }}"
    state: "{{ 'latest' if muster_upgrade | bool and not muster_version else 'present' }}"
  when: ansible_facts.pkg_mgr != 'apt'
  notify: Muster's packages changed
