package io.kvorum.server.host;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.util.FileSize;
import io.kvorum.files.DataMount;
import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Configures logging to standard error or a file, one line per event. Uses no configuration file, which saves startup time. */
public final class Logging {
    /** Libraries whose INFO messages are of no use to operators. */
    private static final List<String> QUIET = List.of(
            "org.eclipse.jetty",
            "io.kvorum.http.JettyListener", // Jetty logs under the name of its connector class.
            "io.netty",
            "io.grpc",
            "com.alipay.sofa",
            "io.fabric8",
            "com.google",
            "software.amazon");

    /** JRaft's messages about unreachable peers, elections and restarts. {@code AvailabilityLog} logs each outage once instead. */
    static final List<String> ROUTINE_RAFT_MESSAGES = List.of(
            "Fail to connect {}, remoting",
            "Fail to init sending channel",
            "Fail to check replicator connection",
            "Fail to check install snapshot connection",
            "Fail to start replicator",
            "Fail to add a replicator",
            "Fail to add a learner replicator",
            "Fail to issue RPC",
            "Heartbeat to peer {} failure",
            "Node {} channel init failed",
            "Node {} PreVote to {} error",
            "Node {} RequestVote to {} error",
            "Node {} received invalid PreVoteResponse",
            "Node {} received invalid RequestVoteResponse",
            "Node {} received stale RequestVoteResponse",
            "Node {} raise term",
            "Node {} ignore stale AppendEntriesRequest",
            "Node {} reject term_unmatched AppendEntriesRequest",
            "Node {} received AppendEntriesRequest while installing snapshot",
            "Node {} is not in active state",
            "Node {} can't do preVote as it is not in conf",
            "Node {} steps down when alive nodes",
            "Candidate node {} term {} steps down",
            "Replicator {} stops sending entries",
            "Replicator {} id is null when timeout",
            "Replicator {} is installing snapshot",
            "Fail, response term {} dismatch",
            "Node {} start the learner replicator failed",
            "Node {} start the replicator failed",
            "Fail to run ConfigurationChangeDone",
            "ThreadId: {} already destroyed",
            "FSMCaller is stopped");

    private static final String FILE = "file";
    private static final int OLDER_FILES = 4;
    private static final FileSize LARGEST_FILE = FileSize.valueOf("10MB");

    private Logging() {}

    public static void start(boolean isVerbose) {
        start(isVerbose, Optional.empty(), true);
    }

    /**
     * @param file the log file, which is rotated by size
     * @param isOnStandardError true to log to standard error in addition to the file; implied without a file
     * @throws OperatorError if the file cannot be written
     */
    public static void start(boolean isVerbose, Optional<Path> file, boolean isOnStandardError) {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        if (file.isEmpty() || isOnStandardError) {
            root.addAppender(standardError(context));
        }
        file.ifPresent(path -> root.addAppender(whileMounted(path.toAbsolutePath(), !isOnStandardError, context)));
        setLevels(context, root, isVerbose);
    }

    /** Returns the directory of the log file, if there is one. */
    static Optional<Path> directory() {
        return LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root
                        && root.getAppender(FILE) instanceof MountedLogFile file
                ? Optional.of(file.directory())
                : Optional.empty();
    }

    private static MountedLogFile whileMounted(Path file, boolean needsFallback, LoggerContext context) {
        Path directory = DataMount.directoryOf(file);
        var appender = new MountedLogFile(
                directory,
                () -> DataMount.OF_HOST.check(directory).isEmpty(),
                () -> into(file, context),
                needsFallback ? standardError(context) : null,
                System::nanoTime);
        appender.setName(FILE);
        appender.setContext(context);
        appender.start();
        return appender;
    }

    private static PatternLayoutEncoder encoder(LoggerContext context) {
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%d{\"yyyy-MM-dd'T'HH:mm:ss.SSSXXX\"} %-5level %logger{0}: %msg %kvp%n%ex{full}");
        encoder.start();
        return encoder;
    }

    private static ConsoleAppender<ILoggingEvent> standardError(LoggerContext context) {
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder(context));
        appender.start();
        return appender;
    }

    private static RollingFileAppender<ILoggingEvent> into(Path file, LoggerContext context) {
        rejectUnwritable(file);
        var appender = new RollingFileAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setFile(file.toString());
        appender.setEncoder(encoder(context));
        var older = new FixedWindowRollingPolicy();
        older.setContext(context);
        older.setParent(appender);
        older.setFileNamePattern(file + ".%i");
        older.setMinIndex(1);
        older.setMaxIndex(OLDER_FILES);
        older.start();
        var size = new SizeBasedTriggeringPolicy<ILoggingEvent>();
        size.setContext(context);
        size.setMaxFileSize(LARGEST_FILE);
        size.start();
        appender.setRollingPolicy(older);
        appender.setTriggeringPolicy(size);
        appender.start();
        return appender;
    }

    private static void rejectUnwritable(Path file) {
        try {
            Files.createDirectories(file.getParent());
            Files.writeString(file, "", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new OperatorError(
                    "cannot write the log to %s (%s); set --log to a writable file".formatted(file, e), e);
        }
    }

    private static void setLevels(LoggerContext context, Logger root, boolean isVerbose) {
        if (!isVerbose) {
            context.addTurboFilter(new RepeatedLogFilter("com.alipay.sofa", ROUTINE_RAFT_MESSAGES, System::nanoTime));
        }
        root.setLevel(isVerbose ? Level.DEBUG : Level.INFO);
        QUIET.forEach(name -> context.getLogger(name).setLevel(isVerbose ? Level.INFO : Level.WARN));
        // v1alpha1 kinds, such as Traefik's, are served intentionally
        context.getLogger("io.fabric8.kubernetes.client.dsl.internal.VersionUsageUtils")
                .setLevel(Level.ERROR);
        context.getLogger("io.netty.bootstrap").setLevel(Level.ERROR);
        context.getLogger("com.alipay.sofa.jraft.storage.snapshot").setLevel(Level.ERROR);
    }
}
