# Installs what is missing. Changes the version of what is there only in an upgrade, which goes host by host.
- name: See which packages there are
  ansible.builtin.package_facts:
    # By default the module prefers rpm, whose list is empty on a Debian host that has it.
    manager: "{{ 'apt' if ansible_facts.pkg_mgr == 'apt' else 'rpm' }}"

- name: Install the packages
  ansible.builtin.include_tasks: packages_from_{{ 'folder' if muster_packages else 'repository' }}.yml
  vars:
    common_there: "{{ ansible_facts.packages | select('match', '^muster(-|$)') | list }}"
    # Each needs the others in exactly its own version.
    common_together: "{{ common_packages | union(common_there) | sort }}"
  when: muster_upgrade | bool or common_packages | difference(common_there) | length > 0
