package io.registry.spring.internal.refresh;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * What the methods of a bean do with its own fields. It reads only the bean's class and superclasses. A method that it
 * cannot read counts as a call of another class.
 */
final class BeanCode {

    private static final Logger log = LoggerFactory.getLogger(BeanCode.class);

    /** Classes that reach only what is passed to them. */
    private static final Pattern INERT = Pattern.compile(
            "(java/(?!.*(Executor|Pool|Future|Timer|Thread))|kotlin/|org/slf4j/|org/apache/(commons/)?logging/).*");

    enum Action {
        READ,
        /** It reads a field only to decide by it. */
        TEST,
        /** It assigns a field, or edits the collection or atomic value in it. */
        WRITE,
        CLOSE,
        CALL
    }

    /** An action on a field of the bean, or the call of a method. */
    record Step(Action action, String owner, String name, String descriptor) {}

    /** The steps of some methods, in the order of the code. */
    record Steps(List<Step> all) {

        List<Action> on(Field field) {
            return all.stream()
                    .filter(step -> step.action != Action.CALL && step.name.equals(field.getName()))
                    .map(Step::action)
                    .toList();
        }

        /** Whether the field is written only after a test of it, as in {@code if (client == null) client = …}. */
        boolean writeOnce(Field field) {
            List<Action> actions = on(field);
            int write = actions.indexOf(Action.WRITE);
            return write > 0 && actions.subList(0, write).stream().allMatch(Action.TEST::equals);
        }

        /** Returns which of these methods of the JDK is called first; empty if none is. */
        String firstOf(String... methods) {
            return all.stream()
                    .filter(step -> step.owner.startsWith("java/"))
                    .map(Step::name)
                    .filter(List.of(methods)::contains)
                    .findFirst()
                    .orElse("");
        }

        /** Whether they can reach no more than the bean's fields. */
        boolean stayInside() {
            return callsOutside().findAny().isEmpty();
        }

        /** Whether they close no field, and call only the objects in their fields. */
        boolean closeNothing() {
            return all.stream().noneMatch(step -> step.action == Action.CLOSE)
                    && callsOutside()
                            .allMatch(call ->
                                    all.stream().anyMatch(step -> step.descriptor.equals("L" + call.owner + ";")));
        }

        private Stream<Step> callsOutside() {
            return all.stream()
                    .filter(step -> step.action == Action.CALL
                            && !INERT.matcher(step.owner).matches());
        }
    }

    private final Set<String> types = new HashSet<>();
    /** By name and descriptor. A method is followed by those that it overrides. */
    private final Map<String, List<Step>> bodies = new HashMap<>();

    BeanCode(Object bean) {
        List<Class<?>> classes = BeanTraits.classes(ClassUtils.getUserClass(bean))
                .filter(type -> type.getClassLoader() != null)
                .toList();
        classes.forEach(type -> types.add(Type.getInternalName(type)));
        classes.forEach(this::read);
    }

    Steps of(Stream<Method> methods) {
        List<Step> steps = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        methods.map(method -> new Step(
                        Action.CALL,
                        Type.getInternalName(method.getDeclaringClass()),
                        method.getName(),
                        Type.getMethodDescriptor(method)))
                .forEach(call -> follow(call, seen, steps));
        return new Steps(steps);
    }

    /** Whether the calls that another bean makes through a type would close a field of this one. */
    boolean isClosedBy(Steps others, Class<?> type) {
        List<Step> steps = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        others.all.stream()
                .filter(call -> call.owner.equals(Type.getInternalName(type)))
                .flatMap(call -> bodies.getOrDefault(call.name + call.descriptor, List.of()).stream())
                .forEach(step -> follow(step, seen, steps));
        return steps.stream().anyMatch(step -> step.action == Action.CLOSE);
    }

    /** Whether a method that returns a value fills the field if it is empty. */
    boolean fillsOnFirstUse(Field field) {
        return bodies.entrySet().stream()
                .anyMatch(body -> !body.getKey().endsWith(")V") && new Steps(body.getValue()).writeOnce(field));
    }

    private void follow(Step step, Set<String> seen, List<Step> steps) {
        List<Step> body = types.contains(step.owner) ? bodies.get(step.name + step.descriptor) : null;
        if (body == null) {
            steps.add(step);
        } else if (seen.add(step.name + step.descriptor)) {
            body.forEach(each -> follow(each, seen, steps));
        }
    }

    private void read(Class<?> type) {
        ClassVisitor visitor = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String descriptor, String type, String[] thrown) {
                return new Body(bodies.computeIfAbsent(name + descriptor, any -> new ArrayList<>()));
            }
        };
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            new ClassReader(Objects.requireNonNull(file)).accept(visitor, ClassReader.SKIP_DEBUG);
        } catch (IOException | RuntimeException e) {
            // ASM reports a garbled class file with any runtime exception.
            log.debug("cannot read the code of {}", type.getName(), e);
        }
    }

    /** Records the steps of one method. A lambda counts as called where it is written. */
    private final class Body extends MethodVisitor {

        private final List<Step> steps;

        Body(List<Step> steps) {
            super(SpringAsmInfo.ASM_VERSION);
            this.steps = steps;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (types.contains(owner)) {
                boolean reads = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC;
                steps.add(new Step(reads ? Action.READ : Action.WRITE, owner, name, descriptor));
            }
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            int last = steps.size() - 1;
            if (opcode != Opcodes.GOTO && last >= 0 && steps.get(last).action == Action.READ) {
                replace(last, List.of(Action.TEST));
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            // The receiver is taken to be the last field of its type that was read.
            int receiver = steps.size() - 1;
            while (receiver >= 0 && !steps.get(receiver).descriptor.equals("L" + owner + ";")) {
                receiver--;
            }
            List<Action> actions = switch (name) {
                case "close", "shutdown", "shutdownNow" -> List.of(Action.CLOSE);
                case "get", "isEmpty", "containsKey" -> List.of(Action.READ);
                case "set", "getAndSet", "add", "put", "clear" -> List.of(Action.WRITE);
                case "compareAndSet", "putIfAbsent", "computeIfAbsent" -> List.of(Action.TEST, Action.WRITE);
                default -> List.of();
            };
            boolean closes = actions.contains(Action.CLOSE);
            boolean onField = receiver >= 0 && !actions.isEmpty() && (closes || owner.startsWith("java/util/"));
            if (onField && steps.get(receiver).action != Action.WRITE) {
                replace(receiver, actions);
            }
            if (!onField || closes) {
                steps.add(new Step(Action.CALL, owner, name, descriptor));
            }
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle lambda) {
                    visitMethodInsn(lambda.getTag(), lambda.getOwner(), lambda.getName(), lambda.getDesc(), false);
                }
            }
        }

        private void replace(int index, List<Action> actions) {
            Step field = steps.remove(index);
            steps.addAll(
                    index,
                    actions.stream()
                            .map(action -> new Step(action, field.owner, field.name, field.descriptor))
                            .toList());
        }
    }
}
