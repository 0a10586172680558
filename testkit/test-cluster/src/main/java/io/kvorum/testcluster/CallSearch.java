package io.kvorum.testcluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Searches a project's class directories for a reachable call of certain methods. It follows calls and lambdas, and assumes that all
 * public methods of a constructed object run. It follows neither reflection nor calls into jars. Single-use.
 */
final class CallSearch {
    private record Method(String owner, MethodModel model) {}

    private final List<Path> directories;
    private final List<String> wanted;
    private final Map<String, Optional<ClassModel>> classes = new HashMap<>();
    private final Set<Method> seen = new HashSet<>();
    private final Deque<Method> pending = new ArrayDeque<>();
    private @Nullable String found;

    /** @param wanted such as {@code java.lang.System.exit} */
    CallSearch(List<Path> directories, List<String> wanted) {
        this.directories = directories;
        this.wanted = wanted;
    }

    /** Describes a call that a method of this class, other than {@code main}, can reach. */
    Optional<String> from(String className) {
        reach(className.replace('.', '/'), method -> !method.methodName().equalsString("main"));
        while (found == null && !pending.isEmpty()) {
            Method method = pending.remove();
            method.model().code().ifPresent(code -> code.forEach(instruction -> visit(method, instruction)));
        }
        return Optional.ofNullable(found);
    }

    /** Also starts from the annotated classes that are not tests, which an application framework may construct. */
    Optional<String> fromApplicationAnd(String className) {
        for (Path directory : directories) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.map(file -> directory.relativize(file).toString().replace(File.separatorChar, '.'))
                        .filter(name -> name.endsWith(".class"))
                        .sorted()
                        .map(name -> name.substring(0, name.lastIndexOf('.')))
                        .filter(this::isBean)
                        .forEach(this::from);
            } catch (IOException e) {
                throw new UncheckedIOException("failed to list " + directory, e);
            }
        }
        return from(className);
    }

    private boolean isBean(String className) {
        List<String> annotations = classes.computeIfAbsent(className.replace('.', '/'), this::load).stream()
                .flatMap(type -> Stream.<AttributedElement>concat(Stream.of(type), type.methods().stream()))
                .flatMap(element -> element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream())
                .flatMap(attribute -> attribute.annotations().stream())
                .map(annotation -> annotation.className().stringValue())
                .toList();
        return !annotations.isEmpty() && annotations.stream().noneMatch(name -> name.startsWith("Lorg/junit/"));
    }

    private void visit(Method caller, CodeElement instruction) {
        if (instruction instanceof InvokeInstruction call) {
            called(
                    caller,
                    call.owner().asInternalName(),
                    call.name().stringValue(),
                    call.type().stringValue());
        } else if (instruction instanceof FieldInstruction field) {
            reach(field.owner().asInternalName(), _ -> false);
        } else if (instruction instanceof InvokeDynamicInstruction lambda) {
            for (var argument : lambda.bootstrapArgs()) {
                if (argument instanceof DirectMethodHandleDesc handle) {
                    String owner = handle.owner().descriptorString();
                    called(
                            caller,
                            owner.substring(1, owner.length() - 1),
                            handle.methodName(),
                            handle.lookupDescriptor());
                }
            }
        }
    }

    private void called(Method caller, String owner, String name, String descriptor) {
        String callee = owner.replace('/', '.') + "." + name;
        if (wanted.contains(callee)) {
            found = "%s.%s calls %s"
                    .formatted(
                            caller.owner().replace('/', '.'),
                            caller.model().methodName().stringValue(),
                            callee);
        }
        reach(
                owner,
                method -> method.methodName().equalsString(name)
                        ? method.methodType().equalsString(descriptor)
                        : name.equals("<init>")
                                && method.flags().has(AccessFlag.PUBLIC)
                                && !method.flags().has(AccessFlag.STATIC));
    }

    /** Queues the static initializers and the selected methods of a class and its supertypes. */
    private void reach(String owner, Predicate<MethodModel> isSelected) {
        classes.computeIfAbsent(owner, this::load).ifPresent(type -> {
            type.methods().stream()
                    .filter(isSelected.or(method -> method.methodName().equalsString("<clinit>")))
                    .map(method -> new Method(owner, method))
                    .filter(seen::add)
                    .forEach(pending::add);
            Stream.concat(type.superclass().stream(), type.interfaces().stream())
                    .forEach(parent -> reach(parent.asInternalName(), isSelected));
        });
    }

    private Optional<ClassModel> load(String name) {
        return directories.stream()
                .map(directory -> directory.resolve(name + ".class"))
                .filter(Files::isRegularFile)
                .findFirst()
                .map(file -> {
                    try {
                        return ClassFile.of().parse(file);
                    } catch (IOException e) {
                        throw new UncheckedIOException("failed to read " + file, e);
                    }
                });
    }
}
