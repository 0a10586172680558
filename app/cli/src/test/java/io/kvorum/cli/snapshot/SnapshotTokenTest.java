package io.kvorum.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cli.Main;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.storage.RecordCodec;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.pki.BootstrapCipher;
import io.kvorum.pki.ServerTokenFile;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotWriter;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class SnapshotTokenTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void createSnapshotOfTheLocalCluster() throws IOException {
        Path server = Files.createDirectory(directory.resolve("server"));
        Files.writeString(server.resolve("token"), "present\n");
        String sealed = BootstrapCipher.encrypt("present", "{}".getBytes(StandardCharsets.UTF_8));
        SnapshotWriter.write(directory.resolve("saved"), (bucket, visitor) -> {
            if (bucket == EtcdBucket.KEY) {
                var at = new Revision(2);
                Key key = Key.of(BootstrapCipher.storageKey("present"));
                var item = new KeyValue(key, Bytes.utf8(sealed), at, at, 1, LeaseId.NONE);
                visitor.visit(new RevisionKey(at.value(), 0).ofValue(), RecordCodec.encode(item));
            }
        });
    }

    /** The check applies to the given token, even if this host has another one that matches. */
    @Test
    void onlyTheTokenOnTheCommandLineIsChecked() {
        assertThat(verify()).isZero();
        assertThat(verify("--token", "present")).isZero();
        assertThat(verify("--token", "another")).isOne();
        assertThat(verify("--etcd-token=another")).isOne();
    }

    @Test
    void tokenForABundleComesFromTheBackupIfTheFileIsDamaged() throws IOException {
        ServerTokenFile.in(directory.resolve("server")).repair();
        Files.writeString(directory.resolve("server/token"), "pres");
        var save = new CommandLine(new SnapshotSaveCommand());
        save.parseArgs("--data-dir", directory.toString(), "--token=");

        assertThat(((SnapshotFlags) save.getMixins().get("flags")).tokenText()).isEqualTo("present");
    }

    private int verify(String... token) {
        var arguments = new ArrayList<>(List.of("etcd-snapshot", "verify", "--data-dir", directory.toString()));
        arguments.addAll(List.of(token));
        arguments.add(directory.resolve("saved").toString());
        var output = new PrintWriter(new StringWriter());
        return Main.commandLine().setOut(output).setErr(output).execute(arguments.toArray(String[]::new));
    }
}
