import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFile.ClassHierarchyResolverOption;
import java.lang.classfile.ClassFile.ConstantPoolSharingOption;
import java.lang.classfile.ClassFile.StackMapsOption;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;

/**
 * Writes a jar again with class files that an AOT cache can hold: those before version 50 have no stack maps, and the JVM
 * leaves them out. {@code dist/assemble} runs it: {@code java ClassFileUpgrade.java IN.jar OUT.jar}.
 */
final class ClassFileUpgrade {
    private static final int MAJOR_VERSION_OFFSET = 7;

    private ClassFileUpgrade() {}

    public static void main(String[] args) throws IOException {
        Path source = Path.of(args[0]);
        try (var loader = new URLClassLoader(new URL[] {source.toUri().toURL()});
                var in = new JarFile(source.toFile());
                var out = new JarOutputStream(Files.newOutputStream(Path.of(args[1])))) {
            var format = ClassFile.of(
                    StackMapsOption.STACK_MAPS_WHEN_REQUIRED,
                    ConstantPoolSharingOption.NEW_POOL,
                    ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(loader)
                            .orElse(ClassHierarchyResolver.defaultResolver())));
            for (JarEntry entry : Collections.list(in.entries())) {
                byte[] content = in.getInputStream(entry).readAllBytes();
                boolean isOld =
                        entry.getName().endsWith(".class") && content[MAJOR_VERSION_OFFSET] < ClassFile.JAVA_6_VERSION;
                var copy = new JarEntry(entry.getName());
                copy.setTime(entry.getTime());
                out.putNextEntry(copy);
                out.write(isOld ? upgrade(format, content) : content);
                out.closeEntry();
            }
        }
    }

    private static byte[] upgrade(ClassFile format, byte[] content) {
        ClassTransform version = (builder, element) -> {
            if (element instanceof ClassFileVersion) {
                builder.withVersion(ClassFile.JAVA_8_VERSION, 0);
            } else {
                builder.with(element);
            }
        };
        // without this transform, unchanged code would be copied as bytes, without stack maps
        ClassTransform code = ClassTransform.transformingMethodBodies((builder, element) -> builder.with(element));
        return format.transformClass(format.parse(content), version.andThen(code));
    }
}
