package io.kvorum.etcdctl.command.watch;

import io.etcd.jetcd.api.WatchCreateRequest;
import java.util.List;

/** The watch request, and the command to run for each event (empty for none). */
record WatchPlan(WatchCreateRequest request, List<String> command) {
    WatchPlan {
        command = List.copyOf(command);
    }
}
