# docs/install/ansible.md describes these variables.
paceline_group: paceline
paceline_package: paceline
paceline_node_name: "{{ inventory_hostname_short }}"
paceline_address: ""
paceline_remote: false
paceline_secrets: {}
paceline_delete_other_secrets: false
