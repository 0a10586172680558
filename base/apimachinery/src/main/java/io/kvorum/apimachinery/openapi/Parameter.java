package io.kvorum.apimachinery.openapi;

import java.util.List;

/** The path and query parameters of API requests. */
enum Parameter {
    NAME("name", true, "string", "name of the object"),
    NAMESPACE("namespace", true, "string", "name of the object's namespace"),
    PATH("path", true, "string", "the path to request from the proxy target"),
    PRETTY("pretty", false, "string", "\"true\" indents the response"),
    ALLOW_WATCH_BOOKMARKS(
            "allowWatchBookmarks",
            false,
            "boolean",
            "allow BOOKMARK events, which report the current resourceVersion of a watch"),
    CONTINUE("continue", false, "string", "the continue token of the previous page"),
    FIELD_SELECTOR("fieldSelector", false, "string", "select objects by their fields; all by default"),
    LABEL_SELECTOR("labelSelector", false, "string", "select objects by their labels; all by default"),
    LIMIT("limit", false, "integer", "the maximum number of objects per page"),
    RESOURCE_VERSION("resourceVersion", false, "string", "the resourceVersion to read at or to watch from"),
    RESOURCE_VERSION_MATCH(
            "resourceVersionMatch", false, "string", "how resourceVersion is matched: Exact or NotOlderThan"),
    SEND_INITIAL_EVENTS("sendInitialEvents", false, "boolean", "start the watch with events for the existing objects"),
    TIMEOUT_SECONDS("timeoutSeconds", false, "integer", "the timeout of the list or watch request, in seconds"),
    WATCH("watch", false, "boolean", "stream changes instead of returning a list"),
    DRY_RUN("dryRun", false, "string", "All: process the request without storing the result"),
    FIELD_MANAGER("fieldManager", false, "string", "the manager that is recorded as the owner of the changed fields"),
    FIELD_VALIDATION(
            "fieldValidation", false, "string", "how to handle unknown and duplicate fields: Ignore, Warn or Strict"),
    FORCE("force", false, "boolean", "let an apply take ownership of fields that other managers own"),
    GRACE_PERIOD_SECONDS(
            "gracePeriodSeconds",
            false,
            "integer",
            "the grace period of the deletion, in seconds; 0 deletes immediately"),
    IGNORE_READ_ERROR(
            "ignoreStoreReadErrorWithClusterBreakingPotential",
            false,
            "boolean",
            "delete the object even if it cannot be read from storage"),
    ORPHAN_DEPENDENTS("orphanDependents", false, "boolean", "deprecated form of propagationPolicy=Orphan"),
    PROPAGATION_POLICY(
            "propagationPolicy", false, "string", "how to delete dependents: Orphan, Background or Foreground"),
    CONTAINER("container", false, "string", "the container; optional if the pod has only one"),
    FOLLOW("follow", false, "boolean", "keep streaming new log lines"),
    LIMIT_BYTES("limitBytes", false, "integer", "the maximum number of bytes to return"),
    PREVIOUS("previous", false, "boolean", "return the log of the previous instance of the container"),
    SINCE_SECONDS("sinceSeconds", false, "integer", "return only the lines that are at most this many seconds old"),
    TAIL_LINES("tailLines", false, "integer", "return only this many lines from the end"),
    TIMESTAMPS("timestamps", false, "boolean", "prefix each line with an RFC 3339 timestamp"),
    COMMAND("command", false, "string", "the command to run; repeat the parameter for each argument"),
    STDERR("stderr", false, "boolean", "connect the standard error stream"),
    STDIN("stdin", false, "boolean", "connect the standard input stream"),
    STDOUT("stdout", false, "boolean", "connect the standard output stream"),
    TTY("tty", false, "boolean", "use a terminal"),
    PORTS("ports", false, "integer", "the ports to forward; required with WebSocket");

    static final List<Parameter> OF_LIST = List.of(
            ALLOW_WATCH_BOOKMARKS,
            CONTINUE,
            FIELD_SELECTOR,
            LABEL_SELECTOR,
            LIMIT,
            RESOURCE_VERSION,
            RESOURCE_VERSION_MATCH,
            SEND_INITIAL_EVENTS,
            TIMEOUT_SECONDS,
            WATCH);
    static final List<Parameter> OF_WRITE = List.of(DRY_RUN, FIELD_MANAGER, FIELD_VALIDATION);
    static final List<Parameter> OF_PATCH = List.of(DRY_RUN, FIELD_MANAGER, FIELD_VALIDATION, FORCE);
    static final List<Parameter> OF_DELETE =
            List.of(DRY_RUN, GRACE_PERIOD_SECONDS, IGNORE_READ_ERROR, ORPHAN_DEPENDENTS, PROPAGATION_POLICY);
    static final List<Parameter> OF_DELETE_COLLECTION = List.of(
            CONTINUE,
            DRY_RUN,
            FIELD_SELECTOR,
            GRACE_PERIOD_SECONDS,
            IGNORE_READ_ERROR,
            LABEL_SELECTOR,
            LIMIT,
            ORPHAN_DEPENDENTS,
            PROPAGATION_POLICY,
            RESOURCE_VERSION,
            RESOURCE_VERSION_MATCH,
            SEND_INITIAL_EVENTS,
            TIMEOUT_SECONDS);

    private final String text;
    private final boolean isInPath;
    private final String type;
    private final String description;

    Parameter(String text, boolean isInPath, String type, String description) {
        this.text = text;
        this.isInPath = isInPath;
        this.type = type;
        this.description = description;
    }

    /** The parameters of a pod's streaming subresource; none for any other. */
    static List<Parameter> ofSubresource(String name) {
        return switch (name) {
            case "log" -> List.of(CONTAINER, FOLLOW, LIMIT_BYTES, PREVIOUS, SINCE_SECONDS, TAIL_LINES, TIMESTAMPS);
            case "exec" -> List.of(COMMAND, CONTAINER, STDERR, STDIN, STDOUT, TTY);
            case "attach" -> List.of(CONTAINER, STDERR, STDIN, STDOUT, TTY);
            case "portforward" -> List.of(PORTS);
            default -> List.of();
        };
    }

    String text() {
        return text;
    }

    boolean isInPath() {
        return isInPath;
    }

    String type() {
        return type;
    }

    String description() {
        return description;
    }
}
