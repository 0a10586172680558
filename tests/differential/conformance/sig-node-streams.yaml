"Pods should support remote command execution over websockets": streams/exec_protocols
"Pods should support retrieving logs from the container over websockets": streams/logs
