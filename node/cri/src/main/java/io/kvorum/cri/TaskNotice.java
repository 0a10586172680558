package io.kvorum.cri;

/** A containerd event about the task of a container or sandbox, with a topic such as {@code /tasks/exit}. */
public record TaskNotice(String topic, String containerId, String processId) {
    /** Returns true if the event is about an exec process, not the container's main process. */
    public boolean isOfExec() {
        return topic.startsWith("/tasks/exec-") || (!processId.isEmpty() && !processId.equals(containerId));
    }
}
