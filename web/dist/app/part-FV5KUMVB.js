import{c as o,d as r,e as m,f as p}from"./part-M63EPW76.js";import"./part-7QA6ECQ6.js";export{p as PacketCard,o as useEnded,m as useIsDirect,r as useStateOf};
