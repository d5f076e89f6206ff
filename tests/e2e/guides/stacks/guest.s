# Boot sector of a virtual machine. At each tick of the clock (18 per second), it prints the number of ticks with the
# digits A to P. It switches itself off when the power button is pressed.
.code16
.globl _start
_start:
    cli
    xorw %ax, %ax
    movw %ax, %ds
    movw %ax, %ss
    movw $0x7c00, %sp
    movl $0, 0x500
    movw $0x602, %dx        # ACPI: enable the power button
    inw %dx, %ax
    orb $1, %ah
    outw %ax, %dx
    sti
tick:
    hlt
    incl 0x500
    movl 0x500, %ebx
    movw $8, %cx
digit:
    roll $4, %ebx
    movb %bl, %al
    andb $15, %al
    addb $'A', %al
    call print
    loop digit
    movb $10, %al
    call print
    movw $0x600, %dx        # ACPI: state of the power button
    inw %dx, %ax
    testb $1, %ah
    jz tick
    movw $0x604, %dx        # ACPI: off
    movw $0x2000, %ax
    outw %ax, %dx
    jmp tick
print:
    movw $0x3f8, %dx
    outb %al, %dx
    ret
.org 510
.word 0xaa55
