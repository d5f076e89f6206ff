# Without pipelining, Ansible writes the input of a command to a temporary file on the host.
ansible_pipelining: true

paceline_host_options: "{{ ['--name', paceline_node_name] + (['--address', paceline_address] if paceline_address else []) }}"
paceline_dry_run: "{{ ['--dry-run'] if ansible_check_mode else [] }}"

# Result of inspect.yml for each host of the play.
paceline_hosts: "{{ ansible_play_hosts | map('extract', hostvars, 'paceline_host') | list }}"
paceline_new_hosts: "{{ paceline_hosts | rejectattr('is_node') | list }}"
paceline_members: "{{ paceline_hosts | selectattr('is_running') | rejectattr('is_remote') | list }}"
