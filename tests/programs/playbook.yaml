# Needs the pod "target", and the path of a local file in the variable "payload".
- hosts: localhost
  gather_facts: false
  module_defaults:
    kubernetes.core.k8s_exec: {namespace: default, pod: target}
  tasks:
    - name: Run a command that writes to both streams and fails
      kubernetes.core.k8s_exec:
        command: sh -c 'hostname; echo warning >&2; exit 3'
      register: result
      failed_when: result.rc != 3 or result.stdout_lines != ['target'] or result.stderr_lines != ['warning']

    - name: Copy the file into the pod
      kubernetes.core.k8s_cp:
        namespace: default
        pod: target
        local_path: "{{ payload }}"
        remote_path: /tmp/payload

    - name: Compute the file's checksum
      ansible.builtin.stat: {path: "{{ payload }}", checksum_algorithm: sha256}
      register: local

    # k8s_cp closes its connection without waiting for tar to exit.
    - name: Wait for the file's checksum in the pod
      kubernetes.core.k8s_exec:
        command: sha256sum /tmp/payload
      register: result
      until: result.stdout is defined and result.stdout.startswith(local.stat.checksum)
      retries: 5
      delay: 1
