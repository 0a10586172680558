package io.kvorum.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KnownOptionsTest {
    private static final String VERSION = Workload.IMAGE.substring(Workload.IMAGE.lastIndexOf(':') + 1);
    private static final String SERIES = VERSION.substring(0, VERSION.lastIndexOf('.') + 1);
    private static final Path ROOT = Path.of("../..");

    @Test
    void theBuildPacksAStandInOfTheSeriesThatIsInstalled() throws IOException {
        assertThat(Files.readString(ROOT.resolve("dist/tools/traefik"))).contains("package=traefik=" + SERIES);
        assertThat(Files.readString(ROOT.resolve("dist/images/build"))).contains("--name traefik:" + VERSION + " ");
    }

    @Test
    void allOptionsOfTheBundledProgramAreKnown() throws IOException {
        Path tools = ROOT.resolve(".cache/tools");
        Optional<Path> program = Stream.ofNullable(tools.toFile().list())
                .flatMap(Stream::of)
                .filter(name -> name.startsWith("traefik=" + SERIES))
                .map(name -> tools.resolve(name).resolve("traefik"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(program.isPresent(), "the build has not fetched Traefik, which needs micromamba and amd64");

        Process help = new ProcessBuilder(program.orElseThrow().toString(), "--help")
                .redirectErrorStream(true)
                .start();
        List<String> options = help.inputReader()
                .lines()
                .filter(line -> line.startsWith("    --"))
                .map(line -> line.strip()
                        .substring(2)
                        .replaceFirst(" .*", "")
                        .replace("<name>", "x")
                        .replace("[n]", "[0]"))
                .toList();

        assertThat(options).hasSizeGreaterThan(400).allMatch(KnownOptions::contain);
    }
}
