- name: Set the secrets
  ansible.builtin.command:
    argv: "{{ ['paceline', 'secret', 'set', item] + paceline_dry_run }}"
    # Without the filter, Ansible would reformat a value that looks like JSON.
    stdin: "{{ paceline_secrets[item] | string }}"
  loop: "{{ paceline_secrets | list }}"
  register: paceline_set
  changed_when: paceline_set.rc == 0 and not paceline_set.stdout.startswith('nothing changed')
  failed_when: false
  check_mode: false
  no_log: true

- name: Report the results for the secrets
  ansible.builtin.debug:
    msg: "{{ (paceline_set.results | map(attribute='stdout_lines') | list + paceline_set.results | map(attribute='stderr_lines') | list) | flatten }}"
  failed_when: paceline_set.results | selectattr('rc') | list | length > 0
  when: paceline_secrets | length > 0

- name: Read the active cluster file
  ansible.builtin.command: paceline config show --json
  register: paceline_active
  changed_when: false
  check_mode: false
  no_log: true

- name: Apply the cluster file
  when: (paceline_active.stdout | from_json).text | trim != paceline_cluster_file | trim
  block:
    - name: Send the cluster file
      ansible.builtin.command:
        argv: "{{ ['paceline', 'apply', '-', '--yes', '--wait'] + paceline_dry_run }}"
        stdin: "{{ paceline_cluster_file | trim }}"
      register: paceline_apply
      changed_when: false
      failed_when: false
      check_mode: false
      # The file can contain passwords, but the output does not.
      no_log: true
      # A dry run would miss the secrets and nodes that check mode has not added.
      when: not ansible_check_mode or (paceline_set is not changed and paceline_new_hosts | length == 0)

    - name: Report the result for the cluster file
      ansible.builtin.debug:
        msg: "{{ paceline_apply.stdout_lines | default(['The cluster file differs.']) + paceline_apply.stderr_lines | default([]) }}"
      changed_when: true
      failed_when: paceline_apply.rc | default(0) != 0

- name: Delete the other secrets
  when: paceline_delete_other_secrets | bool
  block:
    - name: List the secrets
      ansible.builtin.command: paceline secret list --json
      register: paceline_list
      changed_when: false
      check_mode: false

    - name: Delete a secret
      ansible.builtin.command:
        argv: [paceline, secret, delete, "{{ item }}"]
        # With this condition, check mode reports the change.
        removes: /etc/paceline/local.toml
      loop: "{{ paceline_list.stdout | from_json | selectattr('is_set') | map(attribute='name') | difference(paceline_secrets | list) }}"
