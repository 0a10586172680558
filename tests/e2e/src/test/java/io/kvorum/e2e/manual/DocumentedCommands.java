package io.kvorum.e2e.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Collects the commands of Markdown pages and tracks which ones a test has used. A command is a line of a code block without a language,
 * or inline code that looks like a command, URL or variable assignment. A yaml or haproxy block counts as one file. Not thread-safe.
 */
public final class DocumentedCommands {
    /** Also matches variable assignments and URLs. */
    private static final Pattern COMMAND =
            Pattern.compile("(?:k3s|kubectl|etcdctl|crictl|ctr|curl|systemctl|journalctl|sh|rm|cat|tar|dist/\\S+) .+"
                    + "|k3s-\\S+\\.sh|\\./(?:dev|check|quickstart)\\b.*|https?://.+|[A-Z][A-Z0-9_]+=.+");

    private static final Pattern COMMAND_OR_FLAG = Pattern.compile(COMMAND + "|--.+");

    private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");

    /** Maps each command or file to the first page that has it. */
    private final Map<String, String> pages = new LinkedHashMap<>();

    private final Set<String> taken = new LinkedHashSet<>();

    private DocumentedCommands() {}

    /** @param flagsOn name of the page on which a bare flag also counts as a command */
    public static DocumentedCommands read(List<Path> files, String flagsOn) {
        var pages = new DocumentedCommands();
        for (Path file : files) {
            try {
                String name = file.getFileName().toString();
                pages.add(name, Files.readString(file), name.equals(flagsOn) ? COMMAND_OR_FLAG : COMMAND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return pages;
    }

    private void add(String page, String document, Pattern wanted) {
        String language = "";
        StringBuilder fenced = null;
        var prose = new StringBuilder();
        for (String line : document.lines().toList()) {
            if (line.startsWith("```") && fenced == null) {
                language = line.substring(3);
                fenced = new StringBuilder();
            } else if (line.startsWith("```")) {
                addFenced(page, language, fenced.toString());
                fenced = null;
            } else if (fenced != null) {
                fenced.append(line).append('\n');
            } else {
                prose.append(line).append('\n');
            }
        }
        Matcher span = INLINE_CODE.matcher(prose);
        while (span.find()) {
            String text = span.group(1).replaceAll("\\s+", " ").strip();
            if (wanted.matcher(text).matches()) {
                pages.putIfAbsent(text, page);
            }
        }
    }

    private void addFenced(String page, String language, String text) {
        switch (language) {
            case "yaml", "haproxy" -> pages.putIfAbsent(text, page);
            case "" ->
                text.lines()
                        .map(line -> line.replaceFirst("(^|\\s+)# .*", "").strip())
                        .filter(line -> !line.isEmpty())
                        .forEach(line -> pages.putIfAbsent(line, page));
            default -> {} // expected output or an example
        }
    }

    /**
     * Marks a documented command as used and returns it with its placeholders replaced. Fails if no page has it.
     *
     * @param table replacements that apply where they occur
     * @param replaced pairs of a placeholder, which must occur, and its value
     */
    String take(String text, Map<String, String> table, String... replaced) {
        if (!pages.containsKey(text)) {
            throw new AssertionError("no page has \"%s\"; similar commands:%n%s"
                    .formatted(
                            text,
                            pages.keySet().stream()
                                    .filter(other -> other.startsWith(text.split(" ", 2)[0]))
                                    .collect(Collectors.joining("\n"))));
        }
        taken.add(text);
        String result = text;
        for (int i = 0; i < replaced.length; i += 2) {
            if (!result.contains(replaced[i])) {
                throw new AssertionError("\"%s\" is not in: %s".formatted(replaced[i], Arrays.asList(result, text)));
            }
            result = result.replace(replaced[i], replaced[i + 1]);
        }
        for (Map.Entry<String, String> one : table.entrySet()) {
            result = result.replace(one.getKey(), one.getValue());
        }
        return result;
    }

    /** Like {@link #take}, for the file that starts with the prefix. */
    public String takeFile(String prefix, Map<String, String> table) {
        String text = pages.keySet().stream()
                .filter(each -> each.startsWith(prefix) && each.endsWith("\n"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no page has a file that starts with " + prefix));
        return take(text, table);
    }

    /** The commands that no test has used, each with its page. */
    List<String> unused() {
        return pages.entrySet().stream()
                .filter(each -> !taken.contains(each.getKey()))
                .map(each -> each.getValue() + ": " + each.getKey())
                .toList();
    }

    List<String> startingWith(String prefix) {
        return pages.keySet().stream().filter(text -> text.startsWith(prefix)).toList();
    }
}
