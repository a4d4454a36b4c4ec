-- Concatenation
SELECT 'a' || 'b', 'a' || 1, 1.50 || 'a', true || 'a'::text, 'a' || NULL, 'a'::char(3) || 'b', 'a'::varchar || 'b'::name, 'a'::char(2) || 1;
--> ?column? text | ?column? text | ?column? text | ?column? text | ?column? text | ?column? text | ?column? text | ?column? text
--> ab | a1 | 1.50a | truea | NULL | ab | ab | a1
SELECT 1 || 2;
--> ERROR 42883
SELECT concat('a', NULL, 1, true, 'b'::char(2), ARRAY[1]), concat(NULL), concat_ws('-', 1, NULL, ''), concat_ws(NULL, 1), concat_ws(',', NULL);
--> concat text | concat text | concat_ws text | concat_ws text | concat_ws text
--> a1tb {1} | '' | 1- | NULL | ''
-- Characters are code points.
SELECT length('a😀é'), char_length('a '::char(3)), octet_length('a😀é'), octet_length('a'::char(3)), bit_length('é'), length('x'::name), ascii('😀'), ascii(''), chr(128512);
--> length int4 | char_length int4 | octet_length int4 | octet_length int4 | bit_length int4 | length int4 | ascii int4 | ascii int4 | chr text
--> 3 | 1 | 7 | 3 | 16 | 1 | 128512 | 0 | 😀
SELECT chr(0);
--> ERROR 54000
SELECT chr(-1);
--> ERROR 22023
SELECT chr(55296);
--> ERROR 54000
SELECT length(1);
--> ERROR 42883
SELECT lower('AÉb'), upper('aéß'), initcap('hELLO wORLD_x 1a éa'), reverse('a😀b'), repeat('ab', 2), repeat('a', -1);
--> lower text | upper text | initcap text | reverse text | repeat text | repeat text
--> aéb | AÉß | Hello World_X 1a Éa | b😀a | abab | ''
SELECT repeat('ab', 2000000000);
--> ERROR 54000
SELECT length(repeat('a', 17000000));
--> length int4
--> 17000000
--! ERROR 54000
SELECT substring('a😀bcd' FROM 2 FOR 2), substring('abc' FROM 0 FOR 2), substr('abc', -5), substr('abc', 5), substring('abc' FOR 2), substr('abc', 2, 2147483647), substr('abc', -2147483648, 1);
--> substring text | substring text | substr text | substr text | substring text | substr text | substr text
--> 😀b | a | abc | '' | ab | bc | ''
SELECT substr('abc', 1, -1);
--> ERROR 22011
SELECT left('a😀c', 2), left('abc', -1), left('abc', -5), right('a😀c', 2), right('abc', -1), right('abc', 9), right('abc', 0);
--> left text | left text | left text | right text | right text | right text | right text
--> a😀 | ab | '' | 😀c | bc | abc | ''
SELECT position('c' IN 'a😀c'), position('' IN ''), strpos('abc', 'x'), strpos(repeat('a', 99) || 'b', repeat('a', 70) || 'b'), starts_with('abc', 'ab'), 'abc' ^@ 'b';
--> position int4 | position int4 | strpos int4 | strpos int4 | starts_with bool | ?column? bool
--> 3 | 1 | 0 | 30 | t | f
SELECT overlay('abcdef' PLACING 'XY' FROM 2), overlay('abcdef' PLACING 'X' FROM 2 FOR 3), overlay('ab' PLACING 'X' FROM 5), overlay('abc' PLACING 'X' FROM 3 FOR -1);
--> overlay text | overlay text | overlay text | overlay text
--> aXYdef | aXef | abX | abXbc
SELECT overlay('abc' PLACING 'X' FROM 0);
--> ERROR 22011
SELECT trim('  a '), trim(LEADING 'xy' FROM 'yxaxy'), trim(TRAILING FROM ' a '), btrim('😀a😁', '😀'), ltrim(E'\t a'), rtrim('aaa', 'a');
--> btrim text | ltrim text | rtrim text | btrim text | ltrim text | rtrim text
--> a | axy | ' a' | a😁 | '	 a' | ''
SELECT lpad('a', 4, 'x😀'), lpad('abc', 2), rpad('a', 3), rpad('a', 3, ''), lpad('a', -1), rpad('abc', 2, 'x');
--> lpad text | lpad text | rpad text | rpad text | lpad text | rpad text
--> x😀xa | ab | 'a  ' | a | '' | ab
SELECT lpad('a', 2000000000);
--> ERROR 54000
SELECT replace('aaa', 'aa', 'b'), replace('abc', '', 'x'), translate('a😀bc', '😀bb', 'x'), translate('abc', 'ab', 'ba');
--> replace text | replace text | translate text | translate text
--> ba | abc | axc | bac
SELECT split_part('a,b,,c', ',', 2), split_part('a,b', ',', 3), split_part('a,b', ',', -1), split_part('a,b', '', 1), split_part('', ',', 1);
--> split_part text | split_part text | split_part text | split_part text | split_part text
--> b | '' | b | a,b | ''
SELECT split_part('a', ',', 0);
--> ERROR 22023
SELECT string_to_array('a,,b', ','), string_to_array('a😀', NULL), string_to_array('ab', ''), string_to_array('', ','), string_to_array(NULL, ','), string_to_array('a,x', ',', 'x'), string_to_array('a', ',', NULL);
--> string_to_array _text | string_to_array _text | string_to_array _text | string_to_array _text | string_to_array _text | string_to_array _text | string_to_array _text
--> {a,"",b} | {a,😀} | {ab} | {} | NULL | {a,NULL} | {a}
SELECT string_to_table('a,,b', ',', '');
--> string_to_table text
--> NULL
--> a
--> b
SELECT to_hex(255), to_hex(-1), to_hex(-1::int8);
--> to_hex text | to_hex text | to_hex text
--> ff | ffffffff | ffffffffffffffff
SELECT quote_ident('a'), quote_ident('A"'), quote_ident('select'), quote_literal('a''\'), quote_literal(1.5), quote_literal(true), quote_nullable(NULL), quote_nullable(1);
--> quote_ident text | quote_ident text | quote_ident text | quote_literal text | quote_literal text | quote_literal text | quote_nullable text | quote_nullable text
--> a | "A""" | "select" | E'a''\\' | '1.5' | 'true' | 'NULL' | '1'
-- format
SELECT format('%s %I %L %%', 'a', 'B', 'c'), format('%s|%L', NULL, NULL), format('%2$s %s %1$s', 1, 2, true), format('|%4s|%-4s|%*s|%*2$s|', 'é', 3, -3, 'c', 'd'), format(NULL), format('$1\');
--> format text | format text | format text | format text | format text | format text
--> a "B" 'c' % | |NULL | 2 t 1 | |   é|3   |c  | -3| | NULL | $1\
SELECT format('%s');
--> ERROR 22023
SELECT format('%d', 1);
--> ERROR 22023
SELECT format('%', 1);
--> ERROR 22023
SELECT format('%0$s', 1);
--> ERROR 22023
SELECT format('%I', NULL);
--> ERROR 22004
-- bytea
SELECT '\x01'::bytea || '\xff', length('é'::bytea), substring('\x01ff03'::bytea FROM 2 FOR 1), position('\xff'::bytea IN '\x01ff'), btrim('\x00ff00'::bytea, '\x00'), overlay('\x010203'::bytea PLACING '\xff' FROM 2);
--> ?column? bytea | length int4 | substring bytea | position int4 | btrim bytea | overlay bytea
--> \x01ff | 2 | \xff | 2 | \xff | \x01ff03
SELECT get_byte('\x01ff', 1), set_byte('\x0102', 0, 511), convert_to('é', 'UTF8'), convert_from('\xc3a9', 'utf-8');
--> get_byte int4 | set_byte bytea | convert_to bytea | convert_from text
--> 255 | \xff02 | \xc3a9 | é
SELECT get_byte('\x01', 1);
--> ERROR 2202E
SELECT convert_from('\xff', 'UTF8');
--> ERROR 22021
SELECT convert_to('é', 'LATIN1');
--> convert_to bytea
--> \xe9
SELECT md5('é'), md5('\x00'::bytea), sha224('a'), sha256('a'), length(sha512('a'));
--> md5 text | md5 text | sha224 bytea | sha256 bytea | length int4
--> 66ddcd97cfdeabb2f6fb8a999b4bc76f | 93b885adfe0da089cdf634904fd59f71 | \xabd37534c7d9a2efb9465de931cd7055ffdb8879563ae98078d6d6d5 | \xca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb | 64
SELECT encode('\x00ff5c41', 'hex'), encode('\x00ff5c41', 'BASE64'), encode('\x00ff5c41', 'escape'), encode(repeat('a', 57)::bytea, 'base64'), length(encode(repeat('a', 58)::bytea, 'base64'));
--> encode text | encode text | encode text | encode text | length int4
--> 00ff5c41 | AP9cQQ== | \000\377\\A | YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFh\n | 81
SELECT decode('00 FF', 'hex'), decode(E'AP9c\nQQ==', 'base64'), decode('\000a\\', 'escape');
--> decode bytea | decode bytea | decode bytea
--> \x00ff | \x00ff5c41 | \x00615c
SELECT decode('0', 'hex');
--> ERROR 22023
SELECT decode('QQ', 'base64');
--> ERROR 22023
SELECT decode('\x00', 'escape');
--> ERROR 22P02
SELECT encode('a', 'rot13');
--> ERROR 22023
