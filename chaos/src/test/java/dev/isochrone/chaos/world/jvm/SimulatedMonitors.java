package dev.isochrone.chaos.world.jvm;

import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * Lets a method use the simulation's monitors instead of the JVM's. A {@code synchronized} method
 * gets the code of a {@code synchronized} block; the caller removes its modifier.
 */
final class SimulatedMonitors extends MethodVisitor {
  private final String className;
  private final boolean isStatic;
  private final boolean isSynchronized;
  private final Label body = new Label();

  SimulatedMonitors(MethodVisitor next, String className, int access) {
    super(Opcodes.ASM9, next);
    this.className = className;
    this.isStatic = (access & Opcodes.ACC_STATIC) != 0;
    this.isSynchronized = (access & Opcodes.ACC_SYNCHRONIZED) != 0;
  }

  @Override
  public void visitCode() {
    super.visitCode();
    if (isSynchronized) {
      callWithOwnMonitor("monitorEnter");
      super.visitLabel(body);
    }
  }

  @Override
  public void visitInsn(int opcode) {
    if (opcode == Opcodes.MONITORENTER) {
      call("monitorEnter");
    } else if (opcode == Opcodes.MONITOREXIT) {
      call("monitorExit");
    } else {
      if (isSynchronized && opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) {
        callWithOwnMonitor("monitorExit");
      }
      super.visitInsn(opcode);
    }
  }

  /** Adds the handler of exceptions last, so that the method's own handlers come first. */
  @Override
  public void visitMaxs(int stackMax, int localsMax) {
    if (isSynchronized) {
      Label handler = new Label();
      Object[] locals = isStatic ? new Object[0] : new Object[] {className};
      super.visitLabel(handler);
      super.visitTryCatchBlock(body, handler, handler, null);
      super.visitFrame(
          Opcodes.F_FULL, locals.length, locals, 1, new Object[] {"java/lang/Throwable"});
      callWithOwnMonitor("monitorExit");
      super.visitInsn(Opcodes.ATHROW);
    }
    super.visitMaxs(isSynchronized ? stackMax + 2 : stackMax, localsMax);
  }

  private void callWithOwnMonitor(String method) {
    if (isStatic) {
      super.visitLdcInsn(Type.getObjectType(className));
    } else {
      super.visitVarInsn(Opcodes.ALOAD, 0);
    }
    call(method);
  }

  private void call(String method) {
    super.visitMethodInsn(
        Opcodes.INVOKESTATIC, Environment.JDK, method, "(Ljava/lang/Object;)V", false);
  }
}
