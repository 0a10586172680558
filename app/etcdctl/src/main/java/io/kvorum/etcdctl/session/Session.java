package io.kvorum.etcdctl.session;

import io.grpc.Channel;
import io.kvorum.etcdctl.print.Printer;
import io.kvorum.etcdctl.wire.ConnectionSettings;
import io.kvorum.etcdctl.wire.Credentials;
import io.kvorum.etcdctl.wire.EtcdConnection;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One run of etcdctl: its flags, its streams, and a lazily opened connection. Not thread-safe. */
public final class Session implements AutoCloseable {
    private final GlobalFlags flags;
    private final Map<String, String> environment;
    private final InputStream in;
    private final PrintStream out;
    private final PrintStream err;
    private final List<String> rawArguments;
    private @Nullable EtcdConnection wire;

    public Session(
            GlobalFlags flags,
            Map<String, String> environment,
            InputStream in,
            PrintStream out,
            PrintStream err,
            List<String> rawArguments) {
        this.flags = flags;
        this.environment = environment;
        this.in = in;
        this.out = out;
        this.err = err;
        this.rawArguments = rawArguments;
    }

    public GlobalFlags flags() {
        return flags;
    }

    public Map<String, String> environment() {
        return environment;
    }

    public InputStream in() {
        return in;
    }

    public PrintStream out() {
        return out;
    }

    public PrintStream err() {
        return err;
    }

    /** The arguments after the first {@code --}; null if there is none. */
    public @Nullable List<String> afterSeparator() {
        int at = rawArguments.indexOf("--");
        return at < 0 ? null : rawArguments.subList(at + 1, rawArguments.size());
    }

    public Printer printer() {
        return Printer.of(flags.writeOut(), flags.hex(), out)
                .orElseThrow(() -> new Failure(Failure.Code.BAD_FEATURE, "unsupported output format"));
    }

    /** The connection to any reachable endpoint. */
    public EtcdConnection wire() {
        if (wire == null) {
            wire = connect(flags.endpoints());
        }
        return wire;
    }

    /** Connects to only these endpoints. The caller closes the connection. */
    public EtcdConnection connect(List<String> endpoints) {
        if (flags.debug()) {
            flags.asVariables().forEach((name, value) -> err.println(name + "=" + value));
        }
        if (!flags.discoverySrv().isEmpty()) {
            throw Failure.badArguments(
                    "--discovery-srv is not supported by the bundled etcdctl: name the members with --endpoints");
        }
        if (flags.cert().isEmpty() != flags.key().isEmpty()) {
            throw Failure.badArguments("KeyFile and CertFile must both be present[key: %s, cert: %s]"
                    .formatted(flags.key(), flags.cert()));
        }
        Credentials credentials = PasswordPrompt.credentials(flags, in, err);
        return EtcdConnection.open(new ConnectionSettings(
                endpoints,
                flags.cacert(),
                flags.cert(),
                flags.key(),
                flags.insecureSkipTlsVerify(),
                !flags.insecureTransport(),
                flags.dialTimeout(),
                flags.commandTimeout(),
                flags.keepaliveTime(),
                flags.keepaliveTimeout(),
                credentials));
    }

    /** Makes a read-only call, and fails over to another endpoint if one does not respond. */
    public <T> T read(Function<Channel, T> call) {
        return wire().read(call);
    }

    /** Makes a mutating call at one endpoint only, because a lost response may hide a successful change. */
    public <T> T write(Function<Channel, T> call) {
        return wire().write(call);
    }

    @Override
    public void close() {
        if (wire != null) {
            wire.close();
        }
    }
}
