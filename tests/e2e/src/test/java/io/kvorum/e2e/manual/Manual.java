package io.kvorum.e2e.manual;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The pages whose commands {@link ManualCommandsTest} covers: the README, the guide and the reference. Stateless. */
final class Manual {
    /** Tests generate these pages from the code. Their inline code is a value or a name, not a procedure. */
    private static final Set<String> GENERATED = Set.of(
            "environment-variables.md",
            "flags.md",
            "ignored-settings.md",
            "metrics.md",
            "paths.md",
            "ports.md",
            "trust-catalogue.md",
            "workload-fields.md");

    private Manual() {}

    /** Omits the page that {@link SiteSetupTest} follows. */
    static DocumentedCommands commands() throws IOException {
        Path root = Lab.repository();
        List<Path> files = new ArrayList<>(List.of(root.resolve("README.md")));
        for (String directory : List.of("docs/operating", "docs/reference")) {
            try (var pages = Files.list(root.resolve(directory))) {
                pages.filter(page -> !page.endsWith(SiteSetupTest.PAGE))
                        .filter(page -> !GENERATED.contains(page.getFileName().toString()))
                        .sorted()
                        .forEach(files::add);
            }
        }
        return DocumentedCommands.read(files, "tuning.md");
    }
}
