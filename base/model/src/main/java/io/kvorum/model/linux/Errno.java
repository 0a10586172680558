package io.kvorum.model.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;

import java.lang.foreign.MemorySegment;
import java.nio.charset.Charset;
import java.nio.file.FileSystemException;

/**
 * Recognizes Linux errors in exceptions, in any locale. The JDK reports an error number only as the C library's text, which is translated,
 * so this class gets the text to compare from the same library. Thread-safe.
 */
public enum Errno {
    EACCES(13, "Permission denied"),
    ENOSPC(28, "No space left on device"),
    EADDRINUSE(98, "Address already in use"),
    EADDRNOTAVAIL(99, "assign requested address"),
    EDQUOT(122, "Disk quota exceeded");

    private static final int MAX_TEXT_BYTES = 1024;

    private final int number;
    private final String untranslated;

    Errno(int number, String untranslated) {
        this.number = number;
        this.untranslated = untranslated;
    }

    /** Returns true if the failure reports this error. Its causes are not examined. */
    public boolean matches(Throwable failure) {
        String text = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
        return text != null && (text.contains(untranslated) || (isLinux() && text.contains(translated())));
    }

    /** The JUnit library also runs on systems that have other error numbers. */
    private static boolean isLinux() {
        return "Linux".equals(System.getProperty("os.name"));
    }

    @SuppressWarnings("restricted")
    private String translated() {
        MemorySegment text =
                MemorySegment.ofAddress(Libc.STRERROR.call(number).value()).reinterpret(MAX_TEXT_BYTES);
        int length = 0;
        while (text.get(JAVA_BYTE, length) != 0) {
            length++;
        }
        Charset encoding = Charset.forName(System.getProperty("native.encoding"), Charset.defaultCharset());
        return new String(text.asSlice(0, length).toArray(JAVA_BYTE), encoding);
    }
}
