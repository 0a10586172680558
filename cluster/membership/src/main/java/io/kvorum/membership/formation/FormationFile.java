package io.kvorum.membership.formation;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.pki.BackedUpFile;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** The file {@code server/formation}: a new host's vote, and then its role. It remains, because the node's name depends on it. Stateless. */
public record FormationFile(Path serverDirectory) {
    /** The result of the search for a cluster. */
    public enum Role {
        FOUNDER,
        JOINER
    }

    public Optional<Role> role() {
        return text().flatMap(text -> Stream.of(Role.values())
                .filter(role -> role.name().equals(text))
                .findFirst());
    }

    /** Writes the file or its copy again if one of them is damaged. */
    public void repair() {
        file().repair();
    }

    Optional<Vote> vote() {
        return text().flatMap(Vote::parse);
    }

    private Optional<String> text() {
        return file().read().map(String::strip);
    }

    void write(String text) {
        file().write(text + "\n");
    }

    private BackedUpFile file() {
        return new BackedUpFile(NodeFile.FORMATION.inServer(serverDirectory), "rw-------");
    }
}
