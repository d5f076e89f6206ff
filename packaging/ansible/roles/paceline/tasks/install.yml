- name: Find the package manager
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", pkg_mgr]

# Unlike the modules for packages, this takes both names and paths.
- name: Install the package
  ansible.builtin.command:
    argv: ["{{ ansible_facts.pkg_mgr }}", install, -y, "{{ paceline_package }}"]
    creates: /usr/bin/paceline
  environment:
    DEBIAN_FRONTEND: noninteractive
