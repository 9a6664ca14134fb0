import{c as o,d as r,e as m,f as p}from"./part-JEBWMGYV.js";import"./part-TDY7ZWIE.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
