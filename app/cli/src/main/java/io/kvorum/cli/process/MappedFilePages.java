package io.kvorum.cli.process;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the resident pages of the AOT cache and libjvm. Startup touches most of them, but a running process needs only some; the
 * kernel would keep the rest until memory is low. Thread-safe.
 */
public final class MappedFilePages {
    private static final Logger LOG = LoggerFactory.getLogger(MappedFilePages.class);

    /** Matches the first line of a mapping in smaps. Only these files are known to stay mapped at the same address. */
    private static final Pattern AREA =
            Pattern.compile("([0-9a-f]+)-([0-9a-f]+) r-[-x]p [0-9a-f]+ \\S+ \\d+ +/.*(?:\\.aot|/libjvm\\.so)");

    private static final Pattern OTHER_AREA = Pattern.compile("[0-9a-f]+-[0-9a-f]+ .*");

    /** Matches modified pages, resident or swapped. Releasing them would lose the changes. */
    private static final Pattern CHANGED = Pattern.compile("(?:Anonymous|Swap): +[1-9]\\d* kB");

    /** MADV_DONTNEED: file-backed pages are read again on the next access, from the page cache if they are still there. */
    private static final int DONTNEED = 4;

    private MappedFilePages() {}

    record Area(long start, long end) {}

    /** Releases all unmodified pages. The kernel maps those that are still in use again on demand. */
    public static void release() {
        try {
            for (Area area : unchanged(Files.readAllLines(Path.of("/proc/self/smaps")))) {
                Libc.MADVISE.call(MemorySegment.ofAddress(area.start()), area.end() - area.start(), DONTNEED);
            }
        } catch (IOException | RuntimeException e) {
            LOG.atDebug().setCause(e).log("failed to release the pages of mapped program files");
        }
    }

    /** @param smaps the lines of a process's smaps file; see proc(5) */
    static List<Area> unchanged(List<String> smaps) {
        List<Area> areas = new ArrayList<>();
        boolean isProgram = false;
        for (String line : smaps) {
            Matcher area = AREA.matcher(line);
            if (area.matches()) {
                areas.add(
                        new Area(Long.parseUnsignedLong(area.group(1), 16), Long.parseUnsignedLong(area.group(2), 16)));
                isProgram = true;
            } else if (OTHER_AREA.matcher(line).matches()) {
                isProgram = false;
            } else if (isProgram && CHANGED.matcher(line).matches()) {
                areas.removeLast();
                isProgram = false;
            }
        }
        return areas;
    }
}
