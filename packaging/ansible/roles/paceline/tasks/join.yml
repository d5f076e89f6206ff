- name: Require the certificate authority
  ansible.builtin.assert:
    that: paceline_members | selectattr('has_authority') | list | length > 0
    fail_msg: >-
      This host cannot join: no running member in this play has the certificate authority. If its host is lost, run on
      another member: paceline cluster keys replace-authority
    quiet: true

- name: Join with an invitation
  vars:
    paceline_inviter: "{{ (paceline_members | selectattr('has_authority') | first).name }}"
  block:
    # The unit of an interrupted run may still exist.
    - name: Invite the host
      ansible.builtin.shell: |
        systemctl stop paceline-invite 2>/dev/null
        systemd-run --quiet --collect --unit paceline-invite -p RuntimeDirectory=paceline-invite -p RuntimeDirectoryMode=0700 \
          sh -c 'exec paceline cluster invite {{ paceline_node_name }} --valid-for 5m {{ "--remote" if paceline_host.is_remote else "" }} >/run/paceline-invite/output'
        until grep -qs '^Waiting' /run/paceline-invite/output; do
          systemctl is-active --quiet paceline-invite || { journalctl -u paceline-invite -n 10 -o cat >&2; exit 1; }
          sleep 0.1
        done
      delegate_to: "{{ paceline_inviter }}"
      changed_when: true

    - name: Read the invitation
      ansible.builtin.command: sed -n 's/^    //p' /run/paceline-invite/output
      delegate_to: "{{ paceline_inviter }}"
      register: paceline_invitation
      changed_when: false
      no_log: true

    - name: Join the cluster
      ansible.builtin.command:
        argv: "{{ ['paceline', 'cluster', 'join'] + paceline_host_options }}"
        stdin: "{{ paceline_invitation.stdout }}"
        creates: /etc/paceline/local.toml
      no_log: true
  rescue:
    - name: Try again with the new cluster file, if the active one does not allow this node
      ansible.builtin.set_fact:
        paceline_needs_file: "{{ not paceline_needs_file and ansible_failed_result.stderr | default('') is search('spread') }}"

    - name: Report why the host did not join
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.stderr | default(ansible_failed_result.msg) }}"
      when: not paceline_needs_file
  always:
    - name: End the invitation
      ansible.builtin.command: systemctl stop paceline-invite
      delegate_to: "{{ paceline_inviter }}"
      register: paceline_stop
      changed_when: false
      # 5: the unit has ended by itself.
      failed_when: paceline_stop.rc not in [0, 5]
