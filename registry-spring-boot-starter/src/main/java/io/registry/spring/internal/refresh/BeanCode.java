package io.registry.spring.internal.refresh;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;

/**
 * What the bytecode of a bean shows that it may do. Its fields cannot show whether a value in them is a copy, or what a
 * callback would close. Code that cannot be read may do anything.
 *
 * <p><b>Threading</b>: one thread uses an instance.
 */
final class BeanCode {

    private static final Logger log = LoggerFactory.getLogger(BeanCode.class);

    private static final Pattern NOT_READ = Pattern.compile("(java/|jdk/|sun/|\\[).*");
    private static final Pattern STOPPING = Pattern.compile(
            "java/util/Timer\\.cancel|.*\\.(close|shutdown|stop|destroy|dispose|disconnect|interrupt).*");
    private static final Pattern WITHDRAWING =
            Pattern.compile("(cancel|unregister|deregister|unsubscribe|remove.*Listener).*");
    private static final Pattern STARTING = Pattern.compile("execute|submit.*|start|.*Async");
    private static final Pattern CREATING = Pattern.compile(
            "<init>|afterPropertiesSet|afterSingletonsInstantiated|L.*/(PostConstruct|Autowired|Inject|Resource);");

    /** A method or a field. */
    private record Member(String owner, String name, String descriptor) {

        static Member of(Method method) {
            return new Member(
                    Type.getInternalName(method.getDeclaringClass()),
                    method.getName(),
                    Type.getMethodDescriptor(method));
        }

        boolean isMethod() {
            return descriptor.startsWith("(");
        }
    }

    private final Class<?> type;
    private final ClassLoader loader;
    private final Set<String> ownTypes;
    private final Map<String, List<Body>> classes = new HashMap<>();

    /** The classes of other beans, by each type through which they may be called. */
    private final Map<String, Set<String>> implementations = new HashMap<>();

    BeanCode(Object bean) {
        this.type = ClassUtils.getUserClass(BeanTraits.target(bean));
        // The application's loader also has its configuration classes, which that of a library may lack.
        this.loader = Objects.requireNonNull(ClassUtils.getDefaultClassLoader());
        this.ownTypes = namesOf(superclasses(type));
    }

    /** Lets a call of an interface or a superclass lead into the code of these beans. */
    BeanCode calling(Stream<Object> others) {
        others.map(other -> ClassUtils.getUserClass(BeanTraits.target(other)))
                .filter(other -> !other.isSynthetic() && !Proxy.isProxyClass(other))
                .forEach(other -> namesOf(Stream.concat(
                                superclasses(other), ClassUtils.getAllInterfacesForClassAsSet(other).stream()))
                        .forEach(name -> implementations
                                .computeIfAbsent(name, any -> new HashSet<>())
                                .add(Type.getInternalName(other))));
        return this;
    }

    /** Whether the bean reads another while it is created, or in a method that assigns one of its own fields. */
    boolean mayCopyFrom(Object source, @Nullable Method factory, @Nullable String initMethod) {
        Set<String> sourceTypes = namesOf(Stream.concat(
                superclasses(ClassUtils.getUserClass(source)), ClassUtils.getAllInterfacesAsSet(source).stream()));
        Set<String> creators = new HashSet<>(ownTypes);
        try {
            List<Member> roots = new ArrayList<>();
            if (!type.isSynthetic()) {
                bodies(Type.getInternalName(type)).stream()
                        .filter(body -> body.givesState || body.method.name.equals(initMethod))
                        .forEach(body -> roots.add(body.method));
            }
            if (factory != null) {
                roots.add(Member.of(factory));
                creators.addAll(namesOf(superclasses(factory.getDeclaringClass())));
            }
            return reaches(
                    roots,
                    used -> sourceTypes.contains(used.owner) && !used.name.equals("<init>"),
                    called -> creators.contains(called.owner)
                            || sourceTypes.stream().anyMatch(each -> called.descriptor.contains("L" + each + ";")));
        } catch (IOException | RuntimeException e) {
            return inDoubt(e);
        }
    }

    /** Whether these methods of the bean close or stop anything, by the usual names of the methods that they call. */
    boolean mayStopSomething(Stream<Method> methods) {
        return mayReach(
                methods,
                used -> used.isMethod()
                        && !ownTypes.contains(used.owner)
                        && STOPPING.matcher(used.owner + "." + used.name).matches(),
                called -> true);
    }

    /** Whether these methods of the bean cancel a job or a subscription. What its clients do inside does not count. */
    boolean mayWithdrawSomething(Stream<Method> methods) {
        return mayReach(
                methods,
                used -> used.isMethod() && WITHDRAWING.matcher(used.name).matches(),
                called -> ownTypes.contains(called.owner));
    }

    /** Whether these methods of the bean may start work, by the usual names of the methods that they call. */
    boolean mayStartSomething(Stream<Method> methods) {
        return mayReach(
                methods, used -> used.isMethod() && STARTING.matcher(used.name).matches(), called -> true);
    }

    private boolean mayReach(Stream<Method> methods, Predicate<Member> wanted, Predicate<Member> followed) {
        try {
            return reaches(methods.map(Member::of).toList(), wanted, followed);
        } catch (IOException | RuntimeException e) {
            return inDoubt(e);
        }
    }

    /** ASM reports a garbled class file with any runtime exception. */
    private boolean inDoubt(Exception failure) {
        log.debug("cannot read the code that {} runs", type.getName(), failure);
        return true;
    }

    private boolean reaches(List<Member> roots, Predicate<Member> wanted, Predicate<Member> followed)
            throws IOException {
        Set<Member> seen = new HashSet<>(roots);
        Deque<Member> due = new ArrayDeque<>(roots);
        while (!due.isEmpty()) {
            Member method = due.remove();
            implementations.getOrDefault(method.owner, Set.of()).stream()
                    .map(owner -> new Member(owner, method.name, method.descriptor))
                    .filter(seen::add)
                    .forEach(due::add);
            // The bean's class may override the method.
            boolean own = ownTypes.contains(method.owner) && !type.isSynthetic();
            List<Member> uses = bodies(own ? Type.getInternalName(type) : method.owner).stream()
                    .filter(body ->
                            body.method.name.equals(method.name) && body.method.descriptor.equals(method.descriptor))
                    .flatMap(body -> body.uses.stream())
                    .toList();
            if (uses.stream().anyMatch(wanted)) {
                return true;
            }
            uses.stream()
                    .filter(used -> used.isMethod() && followed.test(used) && seen.add(used))
                    .forEach(due::add);
        }
        return false;
    }

    /** Returns the methods of a class and its superclasses. */
    private List<Body> bodies(String name) throws IOException {
        List<Body> known = NOT_READ.matcher(name).matches() ? List.of() : classes.get(name);
        if (known != null) {
            return known;
        }
        ClassReader reader;
        try (InputStream file = loader.getResourceAsStream(name + ClassUtils.CLASS_FILE_SUFFIX)) {
            if (file == null) {
                throw new IOException("no class file of " + name);
            }
            reader = new ClassReader(file);
        }
        List<Body> bodies = new ArrayList<>(bodies(reader.getSuperName()));
        reader.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String method, String descriptor, String signature, String[] exceptions) {
                        Body body = new Body(new Member(name, method, descriptor));
                        bodies.add(body);
                        return body;
                    }
                },
                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        classes.put(name, bodies);
        return bodies;
    }

    private static Stream<Class<?>> superclasses(Class<?> type) {
        return Stream.iterate(type, each -> each != null && each != Object.class, Class::getSuperclass);
    }

    private static Set<String> namesOf(Stream<Class<?>> types) {
        return types.map(Type::getInternalName).collect(Collectors.toSet());
    }

    /** What a method calls and reads. A lambda counts as called where it is written. */
    private final class Body extends MethodVisitor {

        private final Member method;
        private final List<Member> uses = new ArrayList<>();
        private boolean givesState;

        Body(Member method) {
            super(SpringAsmInfo.ASM_VERSION);
            this.method = method;
            this.givesState = CREATING.matcher(method.name).matches();
        }

        @Override
        public @Nullable AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            givesState |= CREATING.matcher(descriptor).matches();
            return null;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC) {
                uses.add(new Member(owner, name, descriptor));
            } else {
                givesState |= ownTypes.contains(owner);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            uses.add(new Member(owner, name, descriptor));
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle handle) {
                    uses.add(new Member(handle.getOwner(), handle.getName(), handle.getDesc()));
                }
            }
        }
    }
}
