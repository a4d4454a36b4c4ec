package dev.isochrone.chaos.world.jvm;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.Remapper;
import org.jspecify.annotations.Nullable;

/** Rewrites classes while they are loaded, as the {@link Environment} says. */
public final class Agent implements ClassFileTransformer {
  private static final String IMMUTABLE_COLLECTIONS = "java/util/ImmutableCollections";

  private static final String METHOD_TYPE = "java/lang/invoke/MethodType";

  private Agent() {}

  /** Called by the JVM before the main class is loaded. */
  public static void premain(String unusedOptions, Instrumentation jvm)
      throws UnmodifiableClassException, ClassNotFoundException, IOException {
    // The agent must have loaded its own classes before it is asked about them.
    var _ = Class.forName(Environment.JDK.replace('/', '.'));
    try (InputStream sample =
        ClassLoader.getSystemResourceAsStream("java/lang/StringBuffer.class")) {
      byte[] unusedSample = rewrite("dev/isochrone/Sample", sample.readAllBytes());
    }
    boolean unusedAnswer = isRewritten("");
    jvm.addTransformer(new Agent(), /* canRetransform= */ true);
    jvm.retransformClasses(
        Stream.of(jvm.getAllLoadedClasses())
            .filter(loaded ->
                jvm.isModifiableClass(loaded) && isRewritten(Type.getInternalName(loaded)))
            .toArray(Class<?>[]::new));
  }

  private static boolean isRewritten(String name) {
    return Environment.isProduct(name)
        || Environment.isLibrary(name)
        || name.startsWith(IMMUTABLE_COLLECTIONS)
        || name.equals(METHOD_TYPE);
  }

  @Override
  public byte @Nullable [] transform(
      ClassLoader loader,
      @Nullable String name,
      Class<?> former,
      ProtectionDomain domain,
      byte[] code) {
    try {
      return name != null && isRewritten(name) ? rewrite(name, code) : null;
    } catch (RuntimeException | Error e) { // The JVM would silently load the class unchanged.
      System.err.println("can't rewrite " + name + ": " + Throwables.getStackTraceAsString(e));
      Runtime.getRuntime().halt(70);
      throw e;
    }
  }

  private static byte[] rewrite(String name, byte[] code) {
    boolean isProduct = Environment.isProduct(name);
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor rewriter = new Rewriter(writer, name, isProduct);
    new ClassReader(code)
        .accept(isProduct ? new ClassRemapper(rewriter, new Replacements()) : rewriter, 0);
    return writer.toByteArray();
  }

  private static final class Replacements extends Remapper {
    Replacements() {
      super(Opcodes.ASM9);
    }

    @Override
    public String map(String name) {
      return Environment.CLASSES.getOrDefault(name, name);
    }
  }

  private static final class Rewriter extends ClassVisitor {
    private final String className;
    private final boolean isProduct;

    Rewriter(ClassVisitor next, String className, boolean isProduct) {
      super(Opcodes.ASM9, next);
      this.className = className;
      this.isProduct = isProduct;
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String descriptor, String signature, String[] exceptions) {
      if (!isProduct) {
        Map<String, String> methods =
            className.equals(METHOD_TYPE) && name.equals("hashCode")
                ? Map.of("java/lang/Object.hashCode", Environment.JDK + ".hashOfClass")
                : Map.of();
        return new FixedOrder(
            new RedirectedCalls(
                super.visitMethod(access, name, descriptor, signature, exceptions),
                methods,
                Map.of()));
      }
      MethodVisitor method =
          super.visitMethod(
              access & ~Opcodes.ACC_SYNCHRONIZED, name, descriptor, signature, exceptions);

      MethodVisitor probed =
          RareState.at(className, name)
              .<MethodVisitor>map(state -> new Probe(method, state))
              .orElse(method);
      return new SimulatedMonitors(
          new RedirectedCalls(probed, Environment.METHODS, Environment.SUBCLASSES),
          className,
          access);
    }
  }

  /** Notes a rare state at the start of its method. */
  private static final class Probe extends MethodVisitor {
    private final RareState state;

    Probe(MethodVisitor next, RareState state) {
      super(Opcodes.ASM9, next);
      this.state = state;
    }

    @Override
    public void visitCode() {
      super.visitCode();
      super.visitLdcInsn(state.name());
      super.visitMethodInsn(
          Opcodes.INVOKESTATIC,
          Type.getInternalName(RareState.class),
          "reach",
          "(Ljava/lang/String;)V",
          false);
    }
  }

  /** {@code Set.of} and {@code Map.of} iterate in an order that each JVM draws anew. */
  private static final class FixedOrder extends MethodVisitor {
    FixedOrder(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      boolean isRead = opcode == Opcodes.GETSTATIC && owner.equals(IMMUTABLE_COLLECTIONS);
      if (isRead && name.equals("SALT32L")) {
        super.visitInsn(Opcodes.LCONST_0);
      } else if (isRead && name.equals("REVERSE")) {
        super.visitInsn(Opcodes.ICONST_0);
      } else {
        super.visitFieldInsn(opcode, owner, name, descriptor);
      }
    }
  }
}
