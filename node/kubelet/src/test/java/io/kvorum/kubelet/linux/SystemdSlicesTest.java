package io.kvorum.kubelet.linux;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.process.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdSlicesTest {
    @Test
    void allPodSlicesAreExemptFromShutdownWithOneReloadPerBoot(@TempDir Path units) throws IOException {
        List<String> commands = new ArrayList<>();
        SystemdSlices slices = new SystemdSlices(command -> {
            commands.add(command.words().getLast());
            return new Command.Outcome(0, "", "");
        });

        slices.exemptFromShutdown(units);
        slices.exemptFromShutdown(units);

        assertThat(units.resolve("kubepods.slice.d/kvorum.conf")).content().contains("DefaultDependencies=no");
        assertThat(units.resolve("kubepods-.slice.d/kvorum.conf")).content().contains("DefaultDependencies=no");
        assertThat(commands).containsExactly("daemon-reload");
    }
}
