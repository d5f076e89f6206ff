# A second cluster would start the same services again.
- name: Require that all hosts are known to be empty
  ansible.builtin.assert:
    that: groups[paceline_group] | difference(ansible_play_hosts) | length == 0
    fail_msg: >-
      No cluster was created: {{ groups[paceline_group] | difference(ansible_play_hosts) | join(', ') }} may already
      have one. Run the role on all hosts, without --limit and serial.
    quiet: true

- name: Create the cluster on the first host
  ansible.builtin.command:
    argv: "{{ ['paceline', 'cluster', 'init', paceline_cluster_name, '--wait'] + paceline_host_options }}"
    creates: /etc/paceline/local.toml
  when: paceline_host == paceline_hosts | rejectattr('is_remote') | first
  any_errors_fatal: true

- name: Inspect the hosts again
  ansible.builtin.import_tasks: inspect.yml
