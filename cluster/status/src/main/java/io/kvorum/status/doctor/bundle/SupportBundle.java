package io.kvorum.status.doctor.bundle;

import io.kvorum.model.OperatorError;
import io.kvorum.model.Version;
import io.kvorum.status.doctor.DoctorReport;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.Facts;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The content of a support archive. Everything that is added is redacted. Not thread-safe. */
public final class SupportBundle {
    private static final String DIRECTORY = "k3s-doctor/";
    private static final List<String> HOST_FILES = List.of(
            "/etc/os-release",
            "/proc/version",
            "/proc/uptime",
            "/proc/loadavg",
            "/proc/meminfo",
            "/proc/net/dev",
            "/proc/net/route");

    private final Redactor redactor;
    private final SortedMap<String, String> entries = new TreeMap<>();

    public SupportBundle(Redactor redactor) {
        this.redactor = redactor;
    }

    public void addResults(DoctorReport report, Facts facts) {
        addText("findings.txt", report.text());
        addJson("findings.json", report.json());
        addJson("status.json", orReason(facts.status()));
        addNodes(facts.nodeList());
        addJson(
                "facts.json",
                new TreeMap<>(Map.of(
                        "hosts",
                        facts.hosts(),
                        "peers",
                        facts.peers(),
                        "members",
                        facts.members(),
                        "servers",
                        facts.profiles(),
                        "certificateNames",
                        facts.certificateNames())));
        addJson(
                "versions.json",
                new TreeMap<>(Map.of(
                        "kvorum",
                        Version.CURRENT,
                        "java",
                        Runtime.version().toString(),
                        "kernel",
                        System.getProperty("os.version", ""),
                        "architecture",
                        System.getProperty("os.arch", ""))));
    }

    void addNodes(Fact<JsonNode> list) {
        addJson("nodes.json", orReason(list.map(AllowList::nodes)));
    }

    /** @param annotations the Node annotations that record this node's flags and environment */
    public void addConfiguration(Map<String, String> annotations) {
        addJson(
                "configuration.json",
                AllowList.configuration(JsonMapper.shared().valueToTree(annotations)));
    }

    public void addHostFiles() {
        HOST_FILES.stream().map(Path::of).forEach(file -> addText("host/" + file.getFileName(), LogTail.ofFile(file)));
    }

    public void addText(String name, String text) {
        entries.put(DIRECTORY + name, redactor.redact(text));
    }

    private void addJson(String name, Object value) {
        JsonNode document = JsonMapper.shared().valueToTree(value);
        entries.put(DIRECTORY + name, redactor.redact(document).toPrettyString() + "\n");
    }

    private static JsonNode orReason(Fact<JsonNode> fact) {
        return fact.known()
                .orElseGet(() -> JsonMapper.shared().createObjectNode().put("unavailable", fact.reason()));
    }

    /** @throws OperatorError if the file exists or cannot be written */
    public void write(Path file, Instant time) {
        try {
            TarArchive.write(file, entries, time);
        } catch (FileAlreadyExistsException e) {
            throw new OperatorError("%s already exists; choose another name for the bundle".formatted(file), e);
        } catch (IOException e) {
            throw new OperatorError("cannot write the bundle %s: %s".formatted(file, e), e);
        }
    }
}
