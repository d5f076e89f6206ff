- name: Read the state of the host
  ansible.builtin.shell: |
    test "$(id -u)" = 0 || { echo "the role needs root: set become" >&2; exit 1; }
    if command -v paceline >/dev/null; then echo installed; fi
    if test -e /etc/paceline/local.toml; then echo node; fi
    if paceline cluster keys show --json 2>/dev/null | grep -qF '"signer": "{{ paceline_node_name }}"'; then echo authority; fi
    if systemctl is-active --quiet pacelined; then echo running; fi
  register: paceline_state
  changed_when: false
  check_mode: false

- name: Record the state of the host
  ansible.builtin.set_fact:
    paceline_needs_file: false
    paceline_host:
      name: "{{ inventory_hostname }}"
      is_remote: "{{ paceline_remote | bool }}"
      is_installed: "{{ 'installed' in paceline_state.stdout_lines }}"
      is_node: "{{ 'node' in paceline_state.stdout_lines }}"
      has_authority: "{{ 'authority' in paceline_state.stdout_lines }}"
      is_running: "{{ 'running' in paceline_state.stdout_lines }}"
