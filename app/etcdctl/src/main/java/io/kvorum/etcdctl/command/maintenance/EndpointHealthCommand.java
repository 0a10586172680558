package io.kvorum.etcdctl.command.maintenance;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.AlarmRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.kvorum.etcdctl.command.base.Subcommand;
import io.kvorum.etcdctl.print.EndpointHealth;
import io.kvorum.etcdctl.print.Printer;
import io.kvorum.etcdctl.session.Failure;
import io.kvorum.etcdctl.session.Session;
import io.kvorum.etcdctl.wire.EtcdConnection;
import io.kvorum.etcdctl.wire.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code endpoint health}: checks all endpoints concurrently, and prints them in order of response. */
@Command(
        name = "health",
        customSynopsis = "endpoint health",
        description = "Checks the healthiness of endpoints specified in `--endpoints` flag")
public final class EndpointHealthCommand extends Subcommand {
    @Option(
            names = "--cluster",
            arity = "0..1",
            fallbackValue = "true",
            description = "use all endpoints from the cluster member list")
    private boolean cluster;

    public EndpointHealthCommand(Session session) {
        super(session);
    }

    @Override
    public void act() throws InterruptedException {
        Printer printer = session.printer();
        List<EndpointHealth> found = askAll(EndpointSet.of(this, cluster));
        printer.health(found);
        if (!found.stream().allMatch(EndpointHealth::healthy)) {
            throw Failure.error("unhealthy cluster");
        }
    }

    private List<EndpointHealth> askAll(List<String> endpoints) throws InterruptedException {
        List<EndpointHealth> found = new ArrayList<>();
        try (ExecutorService askers = Executors.newVirtualThreadPerTaskExecutor()) {
            var answers = new ExecutorCompletionService<EndpointHealth>(askers);
            endpoints.forEach(each -> answers.submit(() -> ask(each)));
            for (int i = 0; i < endpoints.size(); i++) {
                found.add(answers.take().get());
            }
            return found;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        }
    }

    private EndpointHealth ask(String endpoint) {
        long start = System.nanoTime();
        String error = "";
        try (EtcdConnection wire = session.connect(List.of(endpoint))) {
            error = wire.read(this::healthError);
        } catch (StatusRuntimeException e) {
            // permission denied also proves that the server can commit
            String text = Failures.text(e);
            error = text.equals("etcdserver: permission denied") ? "" : text;
        }
        return new EndpointHealth(endpoint, error.isEmpty(), Duration.ofNanos(System.nanoTime() - start), error);
    }

    private String healthError(Channel channel) {
        var _ = kv(channel)
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("health"))
                        .build());
        List<String> alarms = maintenance(channel).alarm(AlarmRequest.getDefaultInstance()).getAlarmsList().stream()
                .map(each -> each.getAlarm().name())
                .distinct()
                .toList();
        return alarms.isEmpty() ? "" : "Active Alarm(s): " + String.join(", ", alarms);
    }
}
