package dev.isochrone.chaos.world.jvm;

import java.util.Map;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/** Sends a method's calls, method references and {@code new}s to their stand-ins. */
final class RedirectedCalls extends MethodVisitor {
  private final Map<String, String> methods;
  private final Map<String, String> subclasses;

  /**
   * Redirects {@link Environment#EVERYWHERE}, and these.
   *
   * @param methods as in {@link Environment#METHODS}
   * @param subclasses as in {@link Environment#SUBCLASSES}
   */
  RedirectedCalls(MethodVisitor next, Map<String, String> methods, Map<String, String> subclasses) {
    super(Opcodes.ASM9, next);
    this.methods = methods;
    this.subclasses = subclasses;
  }

  @Override
  public void visitTypeInsn(int opcode, String type) {
    super.visitTypeInsn(opcode, opcode == Opcodes.NEW ? subclasses.getOrDefault(type, type) : type);
  }

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    Handle standIn = standIn(owner, name, descriptor, opcode == Opcodes.INVOKESTATIC);
    if (standIn != null) {
      super.visitMethodInsn(
          Opcodes.INVOKESTATIC, standIn.getOwner(), standIn.getName(), standIn.getDesc(), false);
    } else {
      String target = name.equals("<init>") ? subclasses.getOrDefault(owner, owner) : owner;
      super.visitMethodInsn(opcode, target, name, descriptor, isInterface);
    }
  }

  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    Object[] redirected = arguments.clone();
    for (int i = 0; i < redirected.length; i++) {
      if (redirected[i] instanceof Handle method) {
        boolean isStatic = method.getTag() == Opcodes.H_INVOKESTATIC;
        Handle standIn = standIn(method.getOwner(), method.getName(), method.getDesc(), isStatic);
        redirected[i] = standIn == null ? method : standIn;
      }
    }
    super.visitInvokeDynamicInsn(name, descriptor, bootstrap, redirected);
  }

  private @Nullable Handle standIn(String owner, String name, String descriptor, boolean isStatic) {
    String called = owner + "." + name;
    String standIn = methods.getOrDefault(called, Environment.EVERYWHERE.get(called));
    if (standIn == null) {
      return null;
    }
    int dot = standIn.indexOf('.');
    return new Handle(
        Opcodes.H_INVOKESTATIC,
        standIn.substring(0, dot),
        standIn.substring(dot + 1),
        isStatic ? descriptor : "(L" + owner + ";" + descriptor.substring(1),
        /* isInterface= */ false);
  }
}
