package io.registry.spring.internal.refresh;

import io.registry.spring.internal.refresh.BeanCode.Action;
import io.registry.spring.internal.refresh.BeanCode.Steps;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

/**
 * Decides whether the destroy and init callbacks of a properties bean may run with a change. They may, unless the first
 * would lose work, or end something that the second does not begin again. Each condition has a bean in the table of
 * {@code OrdinaryBeansIT}.
 *
 * <p>A destroy callback could end something for good if the bean:
 *
 * <ul>
 *   <li>has a resource that neither its init callback nor a getter builds again, or that another bean holds too;
 *   <li>sets a flag that the init callback does not set back, or has another bean close its resource;
 *   <li>has no init callback, and calls other classes than loggers and the JDK's.
 * </ul>
 *
 * <p>It could lose work if the bean:
 *
 * <ul>
 *   <li>holds a data source, one of Spring's executors that does not wait for its tasks, or a thread that it neither
 *       interrupts nor joins;
 *   <li>calls {@code shutdownNow} before any {@code awaitTermination}.
 * </ul>
 *
 * <p>A <i>resource</i> is an executor, a thread, a timer, a {@code Lifecycle}, or an object with {@code close()} or
 * {@code shutdown()}. A bean that is itself a resource follows if its own callbacks close and rebuild what it holds.
 *
 * <p>A bean gets both callbacks or neither, and the starter closes nothing inside it.
 *
 * <p>These rules miss callbacks that close something through a static method, or allow their tasks too little time to
 * finish. Such a bean must be listed as never refreshable.
 */
final class Callbacks {

    private Callbacks() {}

    /** The twin is bound and not initialized, so it shows what the bean had before its init callback. */
    static boolean mayRun(Object bean, Object twin, References references) {
        BeanCode code = new BeanCode(bean);
        Steps init = code.of(BeanTraits.initCallbacks(bean));
        Steps destroy = code.of(BeanTraits.destroyCallbacks(bean));
        if (BeanTraits.runs(bean)
                || destroy.firstOf("shutdownNow", "awaitTermination").equals("shutdownNow")) {
            return false;
        }
        boolean renewsSomething = false;
        for (Field field : BeanTraits.fields(bean.getClass())) {
            Set<Object> held = references.resourcesIn(field, bean);
            boolean flag = field.getType() == boolean.class || field.getType() == AtomicBoolean.class;
            boolean reset = destroy.on(field).contains(Action.WRITE);
            boolean ended = !held.isEmpty() || destroy.on(field).contains(Action.CLOSE) || (flag && reset);
            boolean emptyInTwin = references.resourcesIn(field, twin).isEmpty();
            List<Action> inInit = init.on(field);
            boolean built = inInit.contains(Action.WRITE)
                    ? emptyInTwin || !Modifier.isFinal(field.getModifiers())
                    : emptyInTwin && !inInit.isEmpty() && !held.isEmpty();
            boolean renewed = built || (reset && code.fillsOnFirstUse(field));
            if ((ended && !renewed)
                    || (inInit.isEmpty() && !renewed && closesInside(destroy, field, bean))
                    || ((ended || flag) && !reset && init.writeOnce(field))
                    || held.stream().anyMatch(each -> endsBadly(each, destroy) || references.isLent(each))) {
                return false;
            }
            renewsSomething |= renewed && (ended || reset);
        }
        return renewsSomething
                || (!BeanTraits.isResource(bean)
                        && (BeanTraits.initCallbacks(bean).findAny().isPresent() || destroy.stayInside()));
    }

    /** Whether the steps make the object in a field, such as another bean, close what it holds. */
    private static boolean closesInside(Steps steps, Field field, Object bean) {
        return !steps.on(field).isEmpty()
                && BeanTraits.valueOf(field, bean)
                        .anyMatch(each -> new BeanCode(BeanTraits.target(each)).isClosedBy(steps, field.getType()));
    }

    /**
     * A data source aborts the connections that it has lent, and Spring's executors cancel their tasks by default. A thread
     * that only a flag stops would find it set again, and run beside its successor.
     */
    private static boolean endsBadly(Object resource, Steps destroy) {
        if (resource instanceof ExecutorConfigurationSupport) {
            return !Boolean.TRUE.equals(
                    new DirectFieldAccessor(resource).getPropertyValue("waitForTasksToCompleteOnShutdown"));
        }
        return resource.getClass() == Thread.class
                ? destroy.firstOf("interrupt", "join").isEmpty()
                : BeanTraits.lends(resource, "getConnection");
    }

    /** Closing a twin must not stop what it shares with the bean, as through a static field. */
    static boolean mayClose(Object twin, Object bean, References references) {
        Set<Object> own = references.resourcesOf(twin);
        Steps close = new BeanCode(twin).of(BeanTraits.closer(twin).stream());
        return own.isEmpty()
                ? close.closeNothing()
                        && BeanTraits.fields(twin.getClass()).stream()
                                .noneMatch(field -> closesInside(close, field, twin))
                : Collections.disjoint(own, references.resourcesOf(bean));
    }
}
