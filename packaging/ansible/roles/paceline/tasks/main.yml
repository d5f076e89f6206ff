- name: Check the variables
  ansible.builtin.assert:
    that:
      - paceline_cluster_name is defined
      - paceline_cluster_file is defined
      - paceline_group in group_names
    fail_msg: Set paceline_cluster_name and paceline_cluster_file, and put all nodes in the group {{ paceline_group }}.
    quiet: true

- name: Check that Ansible has not converted a secret to a number or a list
  ansible.builtin.assert:
    that: paceline_secrets.values() | reject('string') | list | length == 0
    fail_msg: Each value in paceline_secrets must be text. Put it in quotes, and end a template with the filter `string`.
    quiet: true

- name: Inspect the hosts
  ansible.builtin.import_tasks: inspect.yml

- name: Install paceline
  ansible.builtin.include_tasks: install.yml
  when: not paceline_host.is_installed

- name: Create the cluster
  ansible.builtin.include_tasks: create.yml
  when: paceline_new_hosts == paceline_hosts

- name: Report the new hosts
  ansible.builtin.debug:
    msg: This host would become the node {{ paceline_node_name }}.
  changed_when: true
  when: ansible_check_mode and not paceline_host.is_node

- name: Add the new hosts, one at a time
  ansible.builtin.include_tasks: join.yml
  loop: "{{ paceline_new_hosts | map(attribute='name') | list }}"
  loop_control:
    loop_var: paceline_joining
  when: not ansible_check_mode and inventory_hostname == paceline_joining

- name: Require a running member
  ansible.builtin.assert:
    that: paceline_members | length > 0
    fail_msg: "No member in this play runs pacelined. Run on the members: paceline cluster start"
    quiet: true
  when: paceline_new_hosts != paceline_hosts

- name: Configure the cluster
  ansible.builtin.include_tasks: configure.yml
  when: paceline_members[:1] == [paceline_host]

- name: Add the hosts that needed the new cluster file
  ansible.builtin.include_tasks: join.yml
  loop: "{{ paceline_new_hosts | map(attribute='name') | list }}"
  loop_control:
    loop_var: paceline_joining
  when: paceline_needs_file and inventory_hostname == paceline_joining

- name: Require quorum, without which the cluster file may be outdated
  ansible.builtin.command: paceline quorum status
  changed_when: false
  check_mode: false
  when: paceline_host in paceline_members
