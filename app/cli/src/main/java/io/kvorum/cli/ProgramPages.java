package io.kvorum.cli;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pages of the AOT cache and of the JVM's library: a start touches most of them, what comes after it a part. The others stay
 * mapped until the kernel is short of memory and goes looking for some. Any thread.
 */
final class ProgramPages {
    private static final Logger LOG = LoggerFactory.getLogger(ProgramPages.class);

    /** An area's first line in smaps; only of these files is it known that they stay mapped where they are. */
    private static final Pattern AREA =
            Pattern.compile("([0-9a-f]+)-([0-9a-f]+) r-[-x]p [0-9a-f]+ \\S+ \\d+ +/.*(?:\\.aot|/libjvm\\.so)");

    private static final Pattern OTHER_AREA = Pattern.compile("[0-9a-f]+-[0-9a-f]+ .*");

    /** Pages that were written to, and so differ from the file, wherever they are now: given back, they would be lost. */
    private static final Pattern CHANGED = Pattern.compile("(?:Anonymous|Swap): +[1-9]\\d* kB");

    /** Of madvise: pages of a file are read again when they are needed, from the kernel's cache as long as they are there. */
    private static final int DONTNEED = 4;

    private ProgramPages() {}

    record Area(long start, long end) {}

    /** Gives back the pages of which the file has the same, all of them; what is still in use comes back by itself. */
    static void release() {
        try {
            release(unchanged(Files.readAllLines(Path.of("/proc/self/smaps"))));
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("failed to release the pages of mapped program files");
        }
    }

    /** @param smaps of a process, as proc(5) has it */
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

    @SuppressWarnings({"restricted", "IllegalCatch"})
    private static void release(List<Area> areas) {
        Linker linker = Linker.nativeLinker();
        try {
            MethodHandle advise = linker.downcallHandle(
                    linker.defaultLookup().findOrThrow("madvise"),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));
            for (Area area : areas) {
                int _ = (int)
                        advise.invokeExact(MemorySegment.ofAddress(area.start()), area.end() - area.start(), DONTNEED);
            }
        } catch (Throwable e) {
            LOG.atDebug().setCause(e).log("failed to release the pages of mapped program files");
        }
    }
}
