- name: Install the folder's packages
  vars:
    common_suffix: "{{ 'deb' if ansible_facts.pkg_mgr == 'apt' else 'rpm' }}"
    common_end: "_{{ {'x86_64': 'amd64', 'aarch64': 'arm64'}[ansible_facts.architecture] }}.{{ common_suffix }}"
    common_found: "{{ query('ansible.builtin.fileglob', muster_packages ~ '/muster-runtime_*' ~ common_end) }}"
    common_version: "{{ (common_found | first | basename).split('_')[1] }}"
    common_files: "{{ common_together | map('regex_replace', '$', '_' ~ common_version ~ common_end) | list }}"
    common_folder: /var/cache/muster-packages
    common_installed: "{{ common_together | intersect(common_there) | map('extract', ansible_facts.packages) | map('first') | list }}"
  block:
    - name: Find one version in the folder
      ansible.builtin.assert:
        that: common_found | length == 1
        fail_msg: >-
          muster_packages must name a folder on the machine that runs Ansible, by its whole path, with the packages of exactly one version.
          {{ muster_packages }} has {{ common_found | length }} files muster-runtime_VERSION{{ common_end }}.
        quiet: true

    - name: Install them if the host has others
      when: common_installed | selectattr('version', 'eq', common_version) | length < common_together | length
      block:
        - name: Copy the packages to the host
          ansible.builtin.copy:
            src: "{{ muster_packages }}/{{ item }}"
            dest: "{{ common_folder }}/"
            mode: "0644"
          loop: "{{ common_files }}"

        # The modules check each file alone, but these need each other. "removes" makes a dry run say that it would change something.
        - name: Install the packages in one step
          ansible.builtin.command: # noqa: command-instead-of-module
            cmd: "{{ common_install[common_suffix] }} {{ common_files | map('regex_replace', '^', common_folder ~ '/') | join(' ') }}"
            removes: /
          environment:
            DEBIAN_FRONTEND: noninteractive
          vars:
            common_install:
              deb: >-
                apt-get install --yes --allow-downgrades --no-install-recommends -o DPkg::Lock::Timeout=120
                -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold
              rpm: rpm --upgrade --oldpackage
          notify: Muster's packages changed

        - name: Remove the copies
          ansible.builtin.file:
            path: "{{ common_folder }}"
            state: absent
          changed_when: false
