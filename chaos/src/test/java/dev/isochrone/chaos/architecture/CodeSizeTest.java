package dev.isochrone.chaos.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/** Methods stay small enough to read. */
class CodeSizeTest {
  private static final int METHOD_LINES_MAX = 70;

  /** The compiler parses far more quickly than Checkstyle. */
  @Test
  void everyMethod_staysBelowLimit() throws IOException {
    List<JavaFileObject> files =
        Repository.ofThisBuild().sources().stream().map(SourceFile::forCompiler).toList();
    var task =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, null, List.of("-proc:none"), null, files);
    SourcePositions positions = Trees.instance(task).getSourcePositions();
    List<String> tooLong = new ArrayList<>();
    var scanner =
        new TreeScanner<Void, CompilationUnitTree>() {
          @Override
          public Void visitMethod(MethodTree method, CompilationUnitTree file) {
            if (method.getBody() != null) {
              long first =
                  file.getLineMap()
                      .getLineNumber(positions.getStartPosition(file, method.getBody()));
              long last = file.getLineMap().getLineNumber(positions.getEndPosition(file, method));
              if (last - first + 1 > METHOD_LINES_MAX) {
                tooLong.add(file.getSourceFile().getName() + ":" + first);
              }
            }
            return super.visitMethod(method, file);
          }
        };
    task.parse().forEach(file -> scanner.scan(file, file));
    assertThat(tooLong).isEmpty();
  }
}
